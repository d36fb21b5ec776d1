package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.counter.SyncCounter;
import io.distsync.counter.SyncCounters;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Tests how meters, the status and messages show a recipe name that is not a valid topic name. */
class GivenNamesTest {

    private static final class RecordingMetrics implements SyncMetrics {

        private final Set<String> topics = ConcurrentHashMap.newKeySet();

        @Override
        public void opened(String topic) {
            topics.add(topic);
        }

        @Override
        public void committed(String topic, int updates, Duration elapsed) {
            topics.add(topic);
        }

        @Override
        public void notApplied(String topic, int updates) {
            topics.add(topic);
        }
    }

    @Test
    void metersStatusAndMessagesShowTheGivenName() {
        RecordingMetrics metrics = new RecordingMetrics();
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            SyncService service = SyncService.builder(store).metrics(metrics).build();
            SyncCounter counter = SyncCounters.using(service).counter("nightly report\n");
            String shown = "counter:nightly report\\n";
            counter.add((1L << 53) - 1);
            assertThatThrownBy(counter::increment).isInstanceOf(RejectedException.class);
            assertThat(service.status().topics())
                    .extracting(SyncStatus.TopicStatus::name)
                    .containsExactly(shown);
            service.close();
            assertThatThrownBy(counter::increment)
                    .isInstanceOf(ServiceClosedException.class)
                    .hasMessageContaining("'" + shown + "'");
            assertThat(metrics.topics).containsExactly(shown);
        }
    }
}
