package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Subscription;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.wait.Waits;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Withholds the responses of the broker, while the nodes still take it for healthy. */
@ServerTest
@FullBuildTest
class KafkaPauseTest {

    private static final int VALUES = 3_000;

    @AutoClose
    private static RelayedKafka servers;

    @BeforeAll
    static void start() {
        servers = new RelayedKafka();
    }

    /** New keys take the general script, and known keys a fast one. */
    @ParameterizedTest(name = "{0} in each commit, {1} keys")
    @CsvSource({"250, 3000", "250, 250", "1, 3000", "1, 250"})
    @DisplayName("F62: a listener receives a whole import during a pause of the broker")
    void importArrives(int changesEach, int keys) {
        Topic<Integer> topic = Topic.of("import-" + changesEach + "-" + keys, Integer.class);
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (KafkaSyncBackend writing = servers.connect(servers.store(), Map.of());
                KafkaSyncBackend reading = servers.connect(servers.store(), Map.of());
                SyncService writer =
                        SyncService.builder(writing).timeout(Waits.BOUND).build();
                SyncService reader =
                        SyncService.builder(reading).timeout(Waits.BOUND).build()) {
            SyncMap<Integer> map = writer.map(topic);
            Queue<Integer> received = new ConcurrentLinkedQueue<>();
            Queue<Version> resets = new ConcurrentLinkedQueue<>();
            Subscription unused = reader.map(topic).onChange(new MapListener<>() {
                @Override
                public void onChanges(List<MapChange<Integer>> changes) {
                    changes.forEach(change -> received.add(change.versioned().value()));
                }

                @Override
                public void onReset(Version from, Version to) {
                    resets.add(from);
                }
            });
            map.put("0", -1);
            eventually().until(() -> received.poll() != null);
            eventually().until(() -> reading.broadcaster().brings(topic.name()));

            servers.relay.onResponse(response -> resumed.join());
            for (int i = 0; i < VALUES; i += changesEach) {
                List<Integer> values = numbers(i, i + changesEach);
                if (changesEach == 1) {
                    var unusedPut = map.putAsync(String.valueOf(i % keys), i);
                } else {
                    map.commit(commit -> values.forEach(value -> commit.put(String.valueOf(value % keys), value)));
                }
            }
            eventually().until(() -> received.contains(VALUES - 1) || !resets.isEmpty());
            resumed.complete(null);

            assertThat(resets).as("resets").isEmpty();
            assertThat(List.copyOf(received)).isEqualTo(numbers(0, VALUES));
        } finally {
            resumed.complete(null);
        }
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
