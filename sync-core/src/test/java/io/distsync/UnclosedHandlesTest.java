package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.SlowTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SlowTest
class UnclosedHandlesTest {

    private static final String EVENT = "sync.handle.leaked";
    private static final Topic<String> TOPIC = Topic.of("flags", String.class);

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    private final SyncService node = SyncService.local();
    private final SyncMap<String> map = node.map(TOPIC);

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"state, 25000", "replica, 10000", "few keys, 10000", "new keys, 80000"})
    void handleForEachRequestIsReportedOnce(String kind, int requests) {
        for (int i = 0; i < requests; i++) {
            var unused = switch (kind) {
                case "state" -> node.sync(TOPIC);
                case "replica" -> map.replica();
                case "few keys" -> map.sync("key" + i % 100);
                default -> map.sync("key" + i);
            };
        }

        assertThat(logged.of(EVENT)).singleElement().asString().contains("'flags'", "try-with-resources");
    }

    @Test
    void handlesThatAreClosedOrHaveAListenerOrAnEntryOfTheirOwnAreNotReported() {
        for (int i = 0; i < 11_000; i++) {
            node.sync(TOPIC).onChange(state -> {});
            node.sync(TOPIC).close();
            map.sync("key" + i);
        }

        assertThat(logged.of(EVENT)).isEmpty();
    }
}
