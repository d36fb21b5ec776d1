package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.CasResult;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Versioned;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/operations/migration.md. */
class MigrationExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();

    @SyncTopic("app_state")
    record AppState(long counter) {

        AppState() {
            this(0);
        }

        AppState plus(long by) {
            return new AppState(counter + by);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static AppState readLegacyState() {
        return new AppState(7);
    }

    @Test
    void importWritesOnlyIfNoStateIsStored() {
        cluster.node().optimisticUpdate(AppState.class, state -> state.plus(1));

        CasResult<AppState> imported = service.compareAndSet(AppState.class, Version.ABSENT, readLegacyState());
        AppState present = imported.current().value();

        assertThat(imported.isCommitted()).isFalse();
        assertThat(present).isEqualTo(new AppState(1));
        service.delete(AppState.class);
        assertThat(service.compareAndSet(AppState.class, Version.ABSENT, readLegacyState())
                        .current()
                        .value())
                .isEqualTo(new AppState(7));
        assertThat(cluster.stored(AppState.class)).contains(new AppState(7));
    }

    @Test
    void replacementsForPlainRedisCommands() {
        try (SyncLocks locks = SyncLocks.using(service)) {
            // Replaces the GET, compute, SET retry loop
            Versioned<AppState> counted = service.optimisticUpdate(AppState.class, state -> state.plus(1));

            // Replaces SET report:42 token NX PX 30000 and the unlock script
            Optional<LockGrant> free = locks.tryLock("report:42", Duration.ZERO);

            assertThat(counted.value().counter()).isEqualTo(1);
            assertThat(free).isPresent();
            assertThat(cluster.stored(AppState.class)).contains(counted.value());
            assertThat(cluster.node(SyncLocks::using).tryLock("report:42", Duration.ZERO))
                    .isEmpty();
            free.orElseThrow().close();
        }
    }
}
