package io.distsync.boot.internal;

import io.distsync.FeedStatus;
import io.distsync.SyncStatus;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Computes how long a local view has been out of date. Used by health, metrics and the endpoint. */
public final class ViewAge {

    private ViewAge() {}

    /**
     * Returns the time since the view was last current, or zero if it is current. For a view that has never been
     * current, returns the time since it started to synchronise.
     */
    public static Duration of(SyncStatus.TopicStatus topic, Instant now) {
        FeedStatus feed = topic.feed();
        if (feed == null || feed.isCurrent()) {
            return Duration.ZERO;
        }
        Instant since = topic.currentAsOf() == null ? notCurrentSince(feed) : topic.currentAsOf();
        return since == null ? Duration.ZERO : Duration.between(since, now);
    }

    /** Returns when the view became stale or started to resynchronise, or {@code null} if it is current. */
    public static @Nullable Instant notCurrentSince(FeedStatus feed) {
        if (feed instanceof FeedStatus.Stale stale) {
            return stale.since();
        }
        return feed instanceof FeedStatus.Resyncing resyncing ? resyncing.since() : null;
    }
}
