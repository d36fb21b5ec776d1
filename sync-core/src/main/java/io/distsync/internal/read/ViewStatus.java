package io.distsync.internal.read;

import io.distsync.FeedStatus;
import io.distsync.backend.FeedState;
import io.distsync.internal.context.ServiceContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The status of a view. Any thread may call {@link #get}, and the lock of the {@link ViewGroup} guards the rest. */
final class ViewStatus {

    /** Orders a stale view before one that catches up, and each by the time since which it is not current. */
    static final Comparator<ViewStatus> WORST_FIRST = Comparator.<ViewStatus, Boolean>comparing(
                    each -> each.state != FeedState.STALE)
            .thenComparing(each -> each.since);

    private final ServiceContext context;
    private volatile FeedStatus status;
    private FeedState state = FeedState.RESYNCING;
    private Instant since; // MAX while the view is current
    private boolean wasCurrent;
    private final List<CompletableFuture<Void>> awaitingCurrent = new ArrayList<>(0);

    ViewStatus(ServiceContext context) {
        this.context = context;
        this.since = context.time().instant();
        this.status = new FeedStatus.Resyncing(since);
    }

    FeedStatus get() {
        return status;
    }

    /** Returns when the view was last current, or {@code null} if it is current or never was. */
    @Nullable
    Instant currentAsOf() {
        return wasCurrent && state != FeedState.CURRENT ? since : null;
    }

    /** Returns a future that completes as soon as the view is current. */
    CompletableFuture<Void> whenCurrent() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        var unused = state == FeedState.CURRENT ? future.complete(null) : awaitingCurrent.add(future);
        return future;
    }

    void change(FeedState next) {
        if (next == state) {
            return;
        }
        if (next == FeedState.CURRENT) {
            since = Instant.MAX;
            wasCurrent = true;
            status = new FeedStatus.Current();
            awaitingCurrent.forEach(future -> context.dispatcher().execute(() -> future.complete(null)));
            awaitingCurrent.clear();
        } else {
            since = state == FeedState.CURRENT ? context.time().instant() : since;
            status = next == FeedState.STALE ? new FeedStatus.Stale(since) : new FeedStatus.Resyncing(since);
        }
        state = next;
    }
}
