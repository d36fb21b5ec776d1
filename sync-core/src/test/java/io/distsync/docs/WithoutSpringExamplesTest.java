package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.docs.UpdateExamplesTest.AppState;
import org.junit.jupiter.api.Test;

/** Runs the README example that does not need Spring, with the guide's state type. */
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
}
