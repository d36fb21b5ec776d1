package io.distsync.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.DelegatingBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LeasedCounterCloseTest {

    private static final Duration BOUND = Duration.ofSeconds(20);

    /** More shares than one commit deletes, so the failed close never reaches the last share. */
    private static final int SHARES = Limits.MAX_MUTATIONS + 1;

    private final AtomicBoolean rejecting = new AtomicBoolean();

    @Test
    void sharesThatACloseCouldNotDeleteExpireWhileOtherCountersStayOpen() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService service = SyncService.using(rejectable(store));
                SyncCounters counters = SyncCounters.builder(service)
                        .lease(Duration.ofSeconds(1))
                        .build();
                SyncMap<Long> stored = service.map(Topic.of("counter:leased:jobs", Long.class))) {
            LeasedCounter jobs = counters.leased("jobs");
            for (int i = 0; i < SHARES; i++) {
                jobs.add("key " + i, 1);
            }
            await().atMost(BOUND)
                    .until(() -> stored.readAllAsync("").join().entries().size() == SHARES);

            rejecting.set(true);
            jobs.close();

            await().atMost(BOUND)
                    .untilAsserted(() ->
                            assertThat(stored.readAllAsync("").join().entries()).isEmpty());
        }
    }

    private SyncBackend rejectable(SyncBackend store) {
        return new DelegatingBackend(store) {
            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                return rejecting.get()
                        ? CompletableFuture.failedFuture(new RejectedException("rejected"))
                        : super.commit(commit);
            }
        };
    }
}
