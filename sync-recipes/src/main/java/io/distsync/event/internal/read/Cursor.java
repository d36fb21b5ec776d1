package io.distsync.event.internal.read;

import io.distsync.event.EventsGoneException;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.version.Version;
import java.util.List;

/** Reads events page by page, and proves that each page continues the previous page. Not thread-safe. */
public interface Cursor {

    /**
     * Returns up to {@code limit} events, including the tombstones of erased events. A failed call can be repeated.
     *
     * @throws EventsGoneException if the last returned event was lost, or the next event was trimmed
     */
    List<StoredEvent> next(int limit);

    /** Returns whether the last page has reached the end that the store had during that call. */
    boolean isAtEnd();

    /** Returns the position after which the next read starts, or {@link Version#ABSENT} if the cursor has passed no event. */
    Version position();

    /**
     * Moves past the next event, which the caller has from another source. Returns false and stays if it cannot be the next.
     *
     * @param last whether that source has no further event
     */
    boolean tryPass(StoredEvent event, boolean last);
}
