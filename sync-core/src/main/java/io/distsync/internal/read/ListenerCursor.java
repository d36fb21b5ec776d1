package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.List;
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

    /**
     * The end of the buffer at one moment.
     *
     * @param status the items that a listener needs at this position, apart from the changes
     */
    record End<E>(Version position, List<E> status) {}

    /** The writer of the buffer. */
    interface Source<E> {

        /** Moves the cursor to the end of the buffer. */
        End<E> skip(SharedQueue<E>.Cursor cursor);

        /** Moves the cursor to the end of the buffer, and returns the items that reset a listener from the given position. */
        List<E> reset(SharedQueue<E>.Cursor cursor, Version from);

        /** Returns the items for a commit from the log, which may include changes of other keys. */
        List<E> itemsOf(List<Change> commit);

        /** Returns the position of a listener after an item. The result is absent if the log cannot continue from there. */
        Version positionAfter(E item, Version before);
    }

    private final String topic;
    private final Source<E> source;
    private final SharedQueue<E>.Cursor cursor;
    private final ServiceContext context;
    private final Queue<E> pending; // precedes the next item of the buffer
    private Version position;
    private volatile @Nullable LogReplay replay;
    private List<E> statusAfterReplay = List.of();

    /** @param first the items that precede the buffer */
    ListenerCursor(
            String topic,
            Source<E> source,
            List<E> first,
            Version position,
            SharedQueue<E>.Cursor cursor,
            ServiceContext context) {
        this.topic = topic;
        this.source = source;
        this.pending = new ArrayDeque<>(first);
        this.position = position;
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
                return item;
            }
        }
    }

    private void onOverflow(SerialTask task) {
        if (position.isAbsent() || !Broadcast.isBoundedByBudget(context)) {
            pending.addAll(source.reset(cursor, position));
        } else {
            End<E> end = source.skip(cursor);
            statusAfterReplay = end.status();
            replay = new LogReplay(topic, position, end.position(), task::wake, context);
        }
    }

    /** Returns false while the replay waits for the store. */
    private boolean continueReplay(LogReplay running) {
        List<Change> commit = running.poll();
        if (commit != null) {
            pending.addAll(source.itemsOf(commit));
            position = Commits.end(commit);
        } else if (running.isComplete()) {
            replay = null;
            pending.addAll(statusAfterReplay);
        } else if (running.hasFailed()) {
            replay = null;
            pending.addAll(source.reset(cursor, position));
        } else {
            return false;
        }
        return true;
    }

    /** Reports that the listener has discarded a snapshot, so that the log cannot continue its position before the next one. */
    void losePosition() {
        position = Version.ABSENT;
    }

    /** Returns the number of unread items in the buffer, plus the number of changes that are still to be read from the log. */
    long lag() {
        LogReplay running = replay;
        return cursor.lag() + (running == null ? 0 : running.remaining());
    }
}
