package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Loses the reply to a fenced append, so that the service sends the commit again. */
class FencedResendTest {

    private final AtomicInteger commits = new AtomicInteger();

    @Test
    @DisplayName("V30: an applied append succeeds even if a newer holder raises the fence before the commit is resent")
    void appliedAppendIsNotReportedAsStale() {
        Expected fenced = Expected.any().withFence(Fence.of("lock", new FencingToken(1, 1)));
        try (var backend = LocalSyncBackend.create();
                var others = SyncService.builder(backend).build();
                var successor = EventStore.open(others, "accounts", Accounts.TYPES);
                var service = SyncService.builder(losingFirstReply(
                                backend, () -> successor.raiseFence(Fence.of("lock", new FencingToken(1, 2)))))
                        .build();
                var store = EventStore.open(service, "accounts", Accounts.TYPES)) {

            assertThat(store.append("a", fenced, booked(1)).version()).isOne();

            assertThat(commits).hasValue(2);
            assertThat(store.version("a")).isOne();
        }
    }

    private SyncBackend losingFirstReply(SyncBackend backend, Runnable meanwhile) {
        return new ForwardingSyncBackend(backend) {
            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                if (commits.incrementAndGet() > 1) {
                    return super.commit(commit);
                }
                return super.commit(commit)
                        .thenRunAsync(meanwhile)
                        .thenCompose(applied ->
                                CompletableFuture.failedStage(new OutcomeUnknownException("the reply was lost")));
            }
        };
    }
}
