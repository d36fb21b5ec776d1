package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.local.LocalSyncBackend;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the first call of a listener that registers while its map is loading and changing. */
class FirstContentsTest {

    private static final Topic<Integer> TOPIC = Topic.of("busy", Integer.class);
    private static final int ENTRIES = 5_000;

    @Test
    @DisplayName("F77: the first call of onChange shows one whole moment of a busy map")
    void firstCallIsComplete() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                RemoteBackend backend = new RemoteBackend(store);
                SyncService node = SyncService.builder(backend).timeout(BOUND).build()) {
            IntStream.range(0, ENTRIES).forEach(i -> backend.write(TOPIC, List.of("key" + i), "0"));
            Gate secondPage = new Gate();
            AtomicInteger round = new AtomicInteger();
            backend.betweenPages(() -> {
                secondPage.pass();
                backend.write(TOPIC, List.of("key0", "key999"), String.valueOf(round.incrementAndGet()));
            });
            var loading = Together.start("loading", node.map(TOPIC)::replica);
            secondPage.awaitArrival();
            CompletableFuture<Map<String, Integer>> first = new CompletableFuture<>();

            var registration = Together.start(
                    "registration",
                    () -> node.map(TOPIC)
                            .onChange(changes -> first.complete(changes.stream()
                                    .collect(Collectors.toMap(
                                            MapChange::key,
                                            change -> change.versioned().value())))));
            eventually().until(() -> registration.thread().getState() == Thread.State.TIMED_WAITING);
            secondPage.open();
            loading.result();
            registration.result();

            Map<String, Integer> contents = Nodes.join(first);
            assertThat(contents.size()).isEqualTo(ENTRIES);
            assertThat(contents.get("key0")).isPositive().isEqualTo(contents.get("key999"));
        }
    }
}
