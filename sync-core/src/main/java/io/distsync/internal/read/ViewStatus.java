package io.distsync.internal.read;

import io.distsync.FeedStatus;
import io.distsync.backend.FeedState;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The status of a view, with the futures that complete when it is current. */
final class ViewStatus {

    /* Threads. Any thread may call get(). The lock of the ViewGroup guards the rest. */

    private final ServiceContext context;
    private List<CompletableFuture<Void>> awaitingCurrent = List.of();
    private volatile FeedStatus status;
    private @Nullable Instant currentAsOf;

    ViewStatus(ServiceContext context) {
        this.context = context;
        this.status = new FeedStatus.Resyncing(context.time().instant());
    }

    FeedStatus get() {
        return status;
    }

    ViewReport report(Version position) {
        return new ViewReport(status, position, currentAsOf);
    }

    /** Returns a future that completes as soon as the view is current. */
    CompletableFuture<Void> whenCurrent() {
        if (status.isCurrent()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> future = new CompletableFuture<>();
        if (awaitingCurrent.isEmpty()) {
            awaitingCurrent = new ArrayList<>(1);
        }
        awaitingCurrent.add(future);
        return future;
    }

    void change(FeedState state) {
        FeedStatus before = status;
        if (before.state() == state) {
            return;
        }
        if (state == FeedState.CURRENT) {
            status = new FeedStatus.Current();
            currentAsOf = null;
            List<CompletableFuture<Void>> due = awaitingCurrent;
            awaitingCurrent = List.of();
            due.forEach(future -> context.dispatcher().execute(() -> future.complete(null)));
            return;
        }
        Instant since;
        if (before instanceof FeedStatus.Stale stale) {
            since = stale.since();
        } else if (before instanceof FeedStatus.Resyncing resyncing) {
            since = resyncing.since();
        } else {
            since = context.time().instant();
            currentAsOf = since;
        }
        status = state == FeedState.STALE ? new FeedStatus.Stale(since) : new FeedStatus.Resyncing(since);
    }
}
