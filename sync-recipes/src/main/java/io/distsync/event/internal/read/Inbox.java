package io.distsync.event.internal.read;

import io.distsync.backend.Subscription;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The new events that the {@link AppendWatch} has collected for one reader. A reader that has reached the end of the store
 * continues from here. In any doubt the inbox is discarded, and the reader's cursor asks the store.
 */
public final class Inbox implements Subscription {

    /*
     * Threads. One reader at a time calls next(). The monitor guards all fields, and is not held during a read.
     *
     * No gap. Collecting starts before the cursor reads the store, so each event is in that read or arrives here.
     *
     * No lost event. The cursor can be ahead of the feed, at an event that a failover then loses without a reset. The inbox
     * therefore continues only from a position that the feed has passed.
     */

    private final AppendWatch watch;
    private final @Nullable String stream;
    private final Runnable wake;
    private final Queue<StoredEvent> events = new ArrayDeque<>(0);

    /** The cursor for which events are collected. */
    private @Nullable Cursor served;
    /** The feed's position before the first collected event, scaled like the position of an event. */
    private Version passed = Version.ABSENT;

    private long bytes;

    Inbox(AppendWatch watch, @Nullable String stream, Runnable wake) {
        this.watch = watch;
        this.stream = stream;
        this.wake = wake;
    }

    /** Returns the next events of the cursor, as {@link Cursor#next} does. */
    public List<StoredEvent> next(Cursor cursor, int limit) {
        List<StoredEvent> page = take(cursor, limit);
        if (page != null) {
            return page;
        }
        try {
            collectFor(cursor, watch.start());
            page = cursor.next(limit);
            return page;
        } finally {
            if (page == null || !cursor.isAtEnd()) {
                discard();
            }
        }
    }

    /** Makes the next call of {@link #next} read the store. */
    public synchronized void discard() {
        served = null;
        events.clear();
        bytes = 0;
    }

    @Override
    public void close() {
        watch.remove(stream, this);
        discard();
    }

    private synchronized void collectFor(Cursor cursor, Version feedPosition) {
        discard();
        served = cursor;
        passed = Chunk.position(feedPosition, 0);
    }

    /** Returns {@code null} if the cursor must read the store. */
    private synchronized @Nullable List<StoredEvent> take(Cursor cursor, int limit) {
        if (!cursor.equals(served)) {
            return null;
        }
        List<StoredEvent> page = new ArrayList<>();
        while (!events.isEmpty() && page.size() < limit) {
            StoredEvent event = events.remove();
            bytes -= event.encoded().length;
            if (event.position().isNewerThan(cursor.position())) {
                if (!hasPassed(cursor.position()) || !cursor.tryPass(event, events.isEmpty())) {
                    discard();
                    return page.isEmpty() ? null : page;
                }
                page.add(event);
            }
            passed = event.position().isNewerThan(passed) ? event.position() : passed;
        }
        return page;
    }

    private boolean hasPassed(Version position) {
        return position.isAbsent()
                || position.equals(passed)
                || (position.epoch() == passed.epoch() && position.revision() < passed.revision());
    }

    synchronized boolean isCollecting() {
        return served != null;
    }

    public synchronized boolean isEmpty() {
        return events.isEmpty();
    }

    /** Collects at most about one page, so a slow reader returns to the store. */
    synchronized void add(Chunk chunk) {
        if (events.size() >= StoreCursor.MAX_PAGE_EVENTS || bytes >= StoreCursor.MAX_PAGE_BYTES) {
            discard();
        } else if (served != null) {
            for (StoredEvent event : stream == null ? chunk.events() : chunk.eventsOf(stream)) {
                events.add(event);
                bytes += event.encoded().length;
            }
        }
    }

    void wake() {
        wake.run();
    }
}
