package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.JacksonCodec;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Creates the service by hand, as "Without the starter" in docs/start/spring-boot.md describes. */
class WithoutSpringExamplesTest {

    @Test
    void localServiceNeedsNoBackend() {
        Topic<Long> topic = Topic.of("visits", Long.class).withInitial(() -> 0L);
        try (SyncService service = SyncService.local()) {
            Versioned<Long> counted = service.optimisticUpdate(topic, count -> count + 1);

            assertThat(counted.value()).isEqualTo(1L);
        }
    }

    @Test
    void builderAcceptsSettings() {
        JsonMapper mapper = JsonMapper.builder().build();

        LocalSyncBackend backend =
                LocalSyncBackend.builder().sweep(Duration.ofMillis(200)).build();
        SyncService configured = SyncService.builder(backend)
                .name("orders")
                .codec(JacksonCodec.using(mapper))
                .timeout(Duration.ofSeconds(2))
                .maxConflicts(100)
                .listenerBuffer(4_096)
                .build();

        assertThat(configured.status().backend().name()).isEqualTo("local");
        configured.close();
        backend.close();
    }
}
