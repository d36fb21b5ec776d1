package io.distsync.event.internal.read;

import io.distsync.event.EventsGoneException;
import io.distsync.event.internal.format.StoredEvent;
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
}
