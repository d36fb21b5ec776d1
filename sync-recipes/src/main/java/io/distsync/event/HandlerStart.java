package io.distsync.event;

import io.distsync.error.SyncException;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.Positions;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start that this node proposes for a new event handler. The first proposal that reaches the store applies.
 *
 * @param position {@code null} if the store was unavailable, so that only the time is known
 */
record HandlerStart(@Nullable Version position, long epochMillis) {

    private static final Logger log = LoggerFactory.getLogger(HandlerStart.class);

    /** Reads the end of the event store. */
    static HandlerStart now(EventLog<?> events) {
        long epochMillis = events.topic().time().epochMillis();
        try {
            return new HandlerStart(events.positions().last(), epochMillis);
        } catch (SyncException e) {
            log.debug("Failed to read the end of event store '{}'; new handlers start by time", events.name(), e);
            return new HandlerStart(null, epochMillis);
        }
    }

    /**
     * Returns whether the event precedes the start. If the store has lost the event at the start, a later event can have
     * a lower revision, so the time must agree.
     */
    boolean excludes(StoredEvent event) {
        return position != null
                && (event.position().equals(position)
                        || (!event.position().isNewerThan(position)
                                && event.isLive()
                                && event.body().epochMillis() <= epochMillis));
    }

    Version find(Positions positions) {
        return position != null ? position : positions.before(epochMillis, event -> false);
    }
}
