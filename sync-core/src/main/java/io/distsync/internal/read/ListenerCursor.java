package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The way of one listener through the changes of its topic. The listener reads them from the node's buffer. It reads those that the
 * buffer has dropped from the store's log, and is reset only if the log lacks them too, or if the service has a listener buffer.
 * Only the listener's task uses an instance, apart from {@link #lag}.
 *
 * @param <E> the type of the items
 */
final class ListenerCursor<E> {

    /** A position in the topic, with the items that a listener needs there apart from the changes. */
    record Mark<E>(Version position, List<E> items) {}

    /**
     * The mark at which listeners begin. The writer sets it when it has their first contents. It lies outside the buffer, so that
     * the log can continue it if the buffer drops those contents.
     */
    static final class Start<E> {

        private volatile @Nullable Mark<E> mark;

        void set(Version position, List<E> items) {
            mark = new Mark<>(position, items);
        }
    }

    /** The writer of the buffer. */
    interface Source<E> {

        /** Moves the cursor to the end of the buffer. */
        Mark<E> skip(SharedQueue<E>.Cursor cursor);

        /** Moves the cursor to the end of the buffer, and returns the items that reset a listener from the given position. */
        List<E> reset(SharedQueue<E>.Cursor cursor, Version from);

        /** Returns the items for a commit from the log, which may include changes of other keys. */
        List<E> itemsOf(List<Change> commit);

        /** Returns the position of a listener after an item, or {@code null} if the log cannot continue from there. */
        @Nullable
        Version positionAfter(E item, @Nullable Version before);
    }

    private final String topic;
    private final Source<E> source;
    private final SharedQueue<E>.Cursor cursor;
    private final ServiceContext context;
    private final Queue<E> pending; // precedes the next item of the buffer
    private @Nullable Version position;
    private @Nullable Start<E> start; // until the listener has a position
    private @Nullable Version expected; // until the position has reached it
    private volatile @Nullable LogReplay replay;
    private List<E> statusAfterReplay = List.of();

    /**
     * @param first the items that precede the buffer
     * @param position the position before those items, if the log can continue it
     * @param start the start of a listener whose first contents are still to come
     */
    ListenerCursor(
            String topic,
            Source<E> source,
            List<E> first,
            @Nullable Version position,
            @Nullable Start<E> start,
            SharedQueue<E>.Cursor cursor,
            ServiceContext context) {
        this.topic = topic;
        this.source = source;
        this.pending = new ArrayDeque<>(first);
        this.position = position;
        this.start = start;
        this.cursor = cursor;
        this.context = context;
    }

    SharedQueue<E>.Cursor inBuffer() {
        return cursor;
    }

    /** Returns the next item, or {@code null} if there is none at present. The task is woken when a read of the log has ended. */
    @Nullable
    E poll(SerialTask task) {
        while (true) {
            E item = pending.poll();
            LogReplay running = replay;
            if (item == null && running != null) {
                if (!continueReplay(running)) {
                    return null;
                }
            } else if (item == null && !cursor.hasNext()) {
                return null;
            } else if (item == null && (item = cursor.next()) == null) {
                onOverflow(task);
            }
            if (item != null) {
                position = source.positionAfter(item, position);
                start = position == null ? start : null;
                expect(expected);
                return item;
            }
        }
    }

    private void onOverflow(SerialTask task) {
        Mark<E> first = start == null ? null : start.mark;
        if (!Broadcast.isBoundedByBudget(context) || (position == null && first == null)) {
            reset();
        } else if (position != null) {
            Mark<E> end = source.skip(cursor);
            statusAfterReplay = end.items();
            replay = new LogReplay(topic, position, end.position(), task::wake, context);
        } else if (first != null) {
            start = null;
            position = first.position();
            pending.addAll(first.items());
        }
    }

    private void reset() {
        start = null;
        expected = null;
        pending.addAll(source.reset(cursor, Objects.requireNonNullElse(position, Version.ABSENT)));
    }

    /** Returns false while the replay waits for the store. */
    private boolean continueReplay(LogReplay running) {
        List<Change> commit = running.poll();
        boolean missesExpected = expected != null
                && (commit == null ? running.isComplete() : Commits.end(commit).isNewerThan(expected));
        if (missesExpected || running.hasFailed()) {
            replay = null;
            reset();
        } else if (commit != null) {
            pending.addAll(source.itemsOf(commit));
            position = Commits.end(commit);
            expect(expected);
        } else if (running.isComplete()) {
            replay = null;
            pending.addAll(statusAfterReplay);
        } else {
            return false;
        }
        return true;
    }

    /**
     * Reports that the listener relies on the changes up to a position, because its snapshot shows or omits their entries. If the
     * store has lost them, the log continues the listener with other changes, so it must be reset.
     */
    void expect(@Nullable Version end) {
        expected = end == null || (position != null && position.link() == end.link()) ? null : end;
    }

    /** Reports that the listener has discarded a snapshot, so that the log cannot continue its position before the next one. */
    void losePosition() {
        position = null;
    }

    /** Returns the number of unread items in the buffer, plus the number of changes that are still to be read from the log. */
    long lag() {
        LogReplay running = replay;
        return cursor.lag() + (running == null ? 0 : running.remaining());
    }
}
