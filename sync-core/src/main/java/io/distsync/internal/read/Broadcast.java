package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.ServiceContext;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The buffer of a group of listeners, which wakes their tasks for new items. The budget of the node bounds it, unless the service
 * has a listener buffer.
 *
 * @param <E> the type of the items
 */
final class Broadcast<E> {

    /* Threads. The writer's lock guards all methods. */

    /** The size of an item that carries no change. */
    static final long SIGNAL_BYTES = 64;

    /** The size of an exception with its stack trace. */
    static final long FAILURE_BYTES = 4_096;

    /** Local mode encodes one in this number of waiting values to learn their size. */
    private static final int SAMPLE_INTERVAL = 64;

    private static final int FIRST_SAMPLE = 8;

    private final ServiceContext context;
    private @Nullable SharedQueue<E> queue; // created for the first reader

    /** The tasks to wake, in insertion order. A task that reads items maps to its cursor. */
    private @Nullable Map<SerialTask, SharedQueue<E>.@Nullable Cursor> tasks;

    private long sampledBytes;
    private int untilSample;

    Broadcast(ServiceContext context) {
        this.context = context;
    }

    boolean hasReaders() {
        return queue != null && queue.hasReaders();
    }

    /** Appends an item, which readers see after the next {@link #publish()}. */
    void append(E item, long bytes) {
        if (queue != null) {
            queue.append(item, bytes);
        }
    }

    /** Appends and publishes an item that carries no change. */
    void publish(E item) {
        append(item, SIGNAL_BYTES);
        publish();
    }

    /** Makes all appended items visible together and wakes all tasks. */
    void publish() {
        if (queue != null) {
            queue.publish();
        }
        if (tasks != null) {
            for (SerialTask task : tasks.keySet()) {
                task.wake();
            }
        }
    }

    /** Estimates the memory that a change takes in this buffer. */
    long bytesOf(Change change) {
        Payload payload = change.payload();
        long known = Commits.bytes(change);
        if (payload == null || payload.knownSize() >= 0) {
            return known;
        }
        if (queue != null && queue.size() >= FIRST_SAMPLE && isBoundedByBudget(context) && --untilSample < 0) {
            untilSample = SAMPLE_INTERVAL;
            sampledBytes = encodedSize(payload);
        }
        return known + sampledBytes;
    }

    private long encodedSize(Payload payload) {
        try {
            return payload.bytes().length;
        } catch (RuntimeException notEncodable) {
            return sampledBytes;
        }
    }

    static boolean isBoundedByBudget(ServiceContext context) {
        return context.settings().listenerBuffer() == 0;
    }

    /** Creates a cursor at the end of the stream. The caller must add its reader before it releases the writer's lock. */
    SharedQueue<E>.Cursor cursor() {
        if (queue == null) {
            queue = isBoundedByBudget(context)
                    ? SharedQueue.within(context.memoryBudget())
                    : SharedQueue.ofCapacity(context.settings().listenerBuffer());
        }
        return queue.cursor();
    }

    /** Adds a task, which either reads every item through the cursor or is only woken. */
    void add(SerialTask task, SharedQueue<E>.@Nullable Cursor cursor) {
        if (tasks == null) {
            tasks = new LinkedHashMap<>(2);
        }
        tasks.put(task, cursor);
    }

    /** Removes a task and releases the items that no other reader needs. */
    void remove(SerialTask task) {
        if (tasks == null) {
            return;
        }
        SharedQueue<E>.Cursor cursor = tasks.remove(task);
        if (cursor != null) {
            cursor.close();
        }
        if (tasks.isEmpty()) {
            tasks = null;
            queue = null;
        }
    }
}
