package io.distsync.boot.internal.health;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class BlockedListenerTest {

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service = SyncService.builder(store).time(time).build();
    private final SyncHealthIndicator indicator = new SyncHealthIndicator(service, time, Duration.ofMinutes(1));
    private final Semaphore calls = new Semaphore(0);

    @AfterEach
    void close() {
        calls.release(1_000_000);
        service.close();
        store.close();
    }

    @Test
    @DisplayName("F61: a warning and a detail of the health name a listener that hangs, and the status stays")
    void hangingListenerIsNamed(CapturedOutput output) {
        MapReplica<Integer> replica =
                service.map(Topic.of("orders", Integer.class)).replica();
        SyncMap<Integer> orders = service.map(Topic.of("orders", Integer.class));
        replica.onChange(changes -> {});
        replica.onChange(new Hanging());
        orders.put("first", 0);
        eventually().until(calls::hasQueuedThreads);
        IntStream.range(0, 20_000).forEach(i -> orders.put("next", i));
        assertThat(indicator.health().getDetails()).doesNotContainKey("blockedListeners");

        eventually().untilAsserted(() -> {
            time.advance(Duration.ofSeconds(10));
            assertThat(output)
                    .containsOnlyOnce("has not returned")
                    .contains(Hanging.class.getName(), "20000 commits behind");
        });

        assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
        assertThat(indicator.health().getDetails())
                .containsEntry(
                        "blockedListeners",
                        List.of(Map.of("topic", "orders", "listener", Hanging.class.getName(), "lag", 20_000L)));

        calls.release(20_001);

        eventually()
                .untilAsserted(() -> assertThat(indicator.health().getDetails()).doesNotContainKey("blockedListeners"));
    }

    private final class Hanging implements MapListener<Integer> {

        @Override
        public void onChanges(List<MapChange<Integer>> changes) throws InterruptedException {
            calls.acquire();
        }
    }
}
