package io.distsync.counter;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.time.VirtualTime;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeasedCounterCloseTest {

    private static final Duration LEASE = Duration.ofMinutes(1);

    /** More shares than one commit deletes, so the failed close never reaches the last share. */
    private static final int SHARES = Limits.MAX_MUTATIONS + 1;

    private final AtomicBoolean rejecting = new AtomicBoolean();
    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(rejectable(store));

    @AfterEach
    void close() {
        service.close();
        store.close();
    }

    @Test
    void sharesThatACloseCouldNotDeleteAreNotRenewed() {
        SyncCounters counters = SyncCounters.builder(service)
                .lease(LEASE)
                .interval(Duration.ZERO)
                .time(time)
                .scheduler(time)
                .build();
        SyncMap<Long> stored = service.map(Topic.of("counter:leased:jobs", Long.class));
        LeasedCounter jobs = counters.leased("jobs");
        for (int i = 0; i < SHARES; i++) {
            jobs.add("key " + i, 1);
        }
        flushUntil(() -> stored.readAllAsync("").join().entries().size() == SHARES);

        rejecting.set(true);
        flushUntil(jobs.startClose()::isDone);
        jobs.finishClose();
        service.close(); // Waits for the thread that is still handling the rejection.
        time.advance(LEASE.dividedBy(2));

        assertThat(time.pendingTasks()).as("timers for renewals").isZero();
    }

    private void flushUntil(Callable<Boolean> condition) {
        eventually().until(() -> {
            time.advance(Duration.ZERO);
            return condition.call();
        });
    }

    private SyncBackend rejectable(SyncBackend store) {
        return new ForwardingSyncBackend(store) {
            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                return rejecting.get()
                        ? CompletableFuture.failedFuture(new RejectedException("rejected"))
                        : super.commit(commit);
            }
        };
    }
}
