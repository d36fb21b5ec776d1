package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.JacksonCodec;
import io.distsync.docs.UpdateExamplesTest.AppState;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Runs the examples under "Without Spring" in docs/start/spring-boot.md. */
class WithoutSpringExamplesTest {

    private long counter;

    @Test
    void withoutSpring() {
        try (SyncService service = SyncService.local()) {
            Versioned<AppState> counted = service.optimisticUpdate(AppState.class, state -> state.plus(1));
            counter = counted.value().counter();
        }

        assertThat(counter).isEqualTo(1);
    }

    @Test
    void settings() {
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
