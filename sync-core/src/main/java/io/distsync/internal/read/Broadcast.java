package io.distsync.internal.read;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A bounded stream of items with one writer and any number of readers. Each reader proceeds at its own pace.
 *
 * @param <E> the type of the items
 */
final class Broadcast<E> {

    /*
     * Idea. All readers share one ring buffer, and each reader is a cursor into it. Appending costs the same for any
     * number of readers. The writer never waits, but overwrites the oldest item. A slow reader detects this overflow by
     * the item's sequence number. (This is a lossy variant of the Disruptor: Thompson, Farley, Barker, Gee, Stewart,
     * 2011.)
     *
     * Memory. A reader reads all items that are available and then records a checkpoint. The ring clears the items
     * before the lowest checkpoint. A reference count per item would cost an atomic operation per delivery.
     *
     * Threads. The writer's lock guards append, publish, add, remove and skip. Reading an item needs no lock: a reader
     * reads `tail` and then the node, which the writer stores in the opposite order. The ring's monitor guards the
     * checkpoints, and appending never takes it.
     */

    private static final VarHandle TAIL;

    static {
        try {
            TAIL = MethodHandles.lookup().findVarHandle(Broadcast.class, "tail", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final int capacity;

    /** The tasks to wake, in insertion order. A task that reads items maps to its cursor. */
    private @Nullable Map<SerialTask, @Nullable Cursor<E>> tasks; // created for the first task

    private @Nullable Ring<E> ring; // created for the first reader
    private int readers;
    private long appended;

    @SuppressWarnings("UnusedVariable") // accessed through a VarHandle
    private long tail;

    Broadcast(int capacity) {
        this.capacity = Integer.highestOneBit(Math.max(2, capacity) * 2 - 1);
    }

    boolean hasReaders() {
        return readers > 0;
    }

    /** Returns the sequence number after the last published item. */
    long tail() {
        return (long) TAIL.getAcquire(this);
    }

    /** Appends an item, which readers see after the next {@link #publish()}. */
    void append(E item) {
        Ring<E> nodes = ring;
        if (nodes != null && readers > 0) {
            nodes.set(appended, item);
            appended++;
        }
    }

    /** Appends and publishes an item. */
    void publish(E item) {
        append(item);
        publish();
    }

    /** Makes all appended items visible together and wakes all tasks. */
    void publish() {
        TAIL.setVolatile(this, appended);
        Map<SerialTask, @Nullable Cursor<E>> registered = tasks;
        if (registered != null) {
            for (SerialTask task : registered.keySet()) {
                task.wake();
            }
        }
    }

    /**
     * Creates a cursor at the end of the stream. The caller must add its reader before it releases the writer's lock.
     */
    Cursor<E> cursor() {
        Ring<E> nodes = ring;
        if (nodes == null) {
            nodes = new Ring<>(capacity);
            ring = nodes;
        }
        return new Cursor<>(this, nodes, appended);
    }

    /** Adds a task that is woken but reads no items. */
    void add(SerialTask task) {
        add(task, null);
    }

    /** Adds a task that reads every item through the cursor. */
    void addReader(SerialTask task, Cursor<E> cursor) {
        add(task, cursor);
        cursor.ring.add(cursor);
        readers++;
    }

    private void add(SerialTask task, @Nullable Cursor<E> cursor) {
        Map<SerialTask, @Nullable Cursor<E>> registered = tasks;
        if (registered == null) {
            registered = new LinkedHashMap<>(2);
            tasks = registered;
        }
        registered.put(task, cursor);
    }

    /** Removes a task and releases the items that no other reader needs. */
    void remove(SerialTask task) {
        Map<SerialTask, @Nullable Cursor<E>> registered = tasks;
        if (registered == null) {
            return;
        }
        Cursor<E> cursor = registered.remove(task);
        if (cursor != null) {
            cursor.ring.remove(cursor, appended);
            readers--;
        }
        if (registered.isEmpty()) {
            tasks = null;
            ring = null;
        }
    }

    /** The position of one reader. Only one thread at a time may read through it. */
    static final class Cursor<E> {

        private final Broadcast<E> source;
        private final Ring<E> ring;
        private long next; // lag() may read an older value
        private long checkpoint; // written under the ring's monitor
        private long nextCheckpoint;
        private volatile boolean removed;

        private Cursor(Broadcast<E> source, Ring<E> ring, long next) {
            this.source = source;
            this.ring = ring;
            this.next = next;
            this.checkpoint = next;
        }

        boolean hasNext() {
            return next < source.tail() && !removed;
        }

        /** Returns the number of published items that are still unread. */
        long lag() {
            return removed ? 0 : Math.max(0, source.tail() - next);
        }

        /** Returns the next item, or {@code null} if it was overwritten. Requires {@link #hasNext()}. */
        @Nullable
        E next() {
            Node<E> node = ring.get(next);
            if (node == null) {
                return null;
            }
            if (next == checkpoint) {
                nextCheckpoint = source.tail();
            }
            if (++next == nextCheckpoint) {
                ring.advance(this);
            }
            return node.item;
        }

        /** Skips to the end of the stream. Requires the writer's lock. */
        void skip() {
            next = source.appended;
            ring.advance(this);
        }
    }

    /** Holds the items from the lowest checkpoint onwards. */
    private static final class Ring<E> {

        private final AtomicReferenceArray<Node<E>> nodes;
        private final NavigableMap<Long, Integer> readersByCheckpoint = new TreeMap<>();

        Ring(int capacity) {
            this.nodes = new AtomicReferenceArray<>(capacity);
        }

        void set(long sequence, E item) {
            nodes.setRelease(index(sequence), new Node<>(sequence, item));
        }

        @Nullable
        Node<E> get(long sequence) {
            Node<E> node = nodes.getAcquire(index(sequence));
            return node != null && node.sequence == sequence ? node : null;
        }

        synchronized void add(Cursor<E> cursor) {
            readersByCheckpoint.merge(cursor.checkpoint, 1, Integer::sum);
        }

        synchronized void advance(Cursor<E> cursor) {
            if (!cursor.removed) {
                long previous = cursor.checkpoint;
                cursor.checkpoint = cursor.next;
                add(cursor);
                release(previous, cursor.next);
            }
        }

        synchronized void remove(Cursor<E> cursor, long end) {
            cursor.removed = true;
            release(cursor.checkpoint, end);
        }

        /** Removes one reader from a checkpoint, and clears the items before {@code end} that no reader needs. */
        private void release(long checkpoint, long end) {
            readersByCheckpoint.computeIfPresent(checkpoint, (same, count) -> count == 1 ? null : count - 1);
            long lowest = readersByCheckpoint.isEmpty() ? end : readersByCheckpoint.firstKey();
            for (long sequence = Math.max(checkpoint, lowest - nodes.length()); sequence < lowest; sequence++) {
                Node<E> node = get(sequence);
                if (node != null) {
                    nodes.compareAndSet(index(sequence), node, null); // the writer may have overwritten it
                }
            }
        }

        private int index(long sequence) {
            return (int) sequence & (nodes.length() - 1);
        }
    }

    private record Node<E>(long sequence, E item) {}
}
