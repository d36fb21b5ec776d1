package io.distsync.semaphore;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Mutation;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a store that stops replying in the middle of a request. */
@Timeout(60)
@SlowTest
class PermitRepliesTest {

    private static final Duration LEASE = Duration.ofDays(1);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    @Test
    @DisplayName("P7: a call fails if the store stops replying after the join")
    void storeThatIsSilentAfterTheJoinEndsTheWait() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SilentAfterJoin silent = new SilentAfterJoin(store);
                SyncService service = SyncService.builder(silent)
                        .timeout(Duration.ofMillis(500))
                        .shutdownGrace(Duration.ZERO)
                        .build();
                SyncSemaphores semaphores =
                        SyncSemaphores.builder(service).lease(LEASE).build()) {

            assertThatThrownBy(() -> semaphores.semaphore("x", 1).tryAcquire(Duration.ZERO))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("'x'");

            silent.resume();
        }
    }

    /** Replies to the join and delays all later commit replies until the test resumes them. */
    private static final class SilentAfterJoin extends ForwardingSyncBackend {

        private final CompletableFuture<Void> resumed = new CompletableFuture<>();
        private volatile boolean joined;

        SilentAfterJoin(SyncBackend backend) {
            super(backend);
        }

        void resume() {
            resumed.complete(null);
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            CompletionStage<CommitResult> result = super.commit(commit);
            if (joined) {
                return result.thenCombine(resumed, (committed, now) -> committed);
            }
            joined = commit.mutations().stream().anyMatch(Mutation.PutSequential.class::isInstance);
            return result;
        }
    }
}
