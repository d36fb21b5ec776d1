package io.distsync.internal.read;

import io.distsync.FeedStatus;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The status of one view or subscription. The components are those of {@link io.distsync.SyncStatus.TopicStatus}. */
record ViewReport(
        FeedStatus feed, Version position, @Nullable Instant currentAsOf) {

    /** Orders a stale view before one that catches up, and each by the time since which it is not current. */
    static final Comparator<ViewReport> WORST_FIRST =
            Comparator.comparingInt(ViewReport::rank).thenComparing(ViewReport::since);

    private int rank() {
        return switch (feed.state()) {
            case STALE -> 0;
            case RESYNCING -> 1;
            case CURRENT -> 2;
        };
    }

    private Instant since() {
        if (feed instanceof FeedStatus.Stale stale) {
            return stale.since();
        }
        return feed instanceof FeedStatus.Resyncing resyncing ? resyncing.since() : Instant.MAX;
    }
}
