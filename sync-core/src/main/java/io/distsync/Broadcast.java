package io.distsync;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.LinkedHashMap;
import java.util.Map;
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
     * Memory. Each item counts its remaining readers, and the last reader removes it from the ring. A reader that skips
     * items or leaves also decrements their counts.
     *
     * Threads. The writer's lock guards append, publish, add, remove and skip. Readers need no lock: they read `tail`
     * and then the node, which the writer stores in the opposite order. A cursor moves by compare-and-set, because the
     * writer may remove a reader during a read.
     */

    private static final VarHandle TAIL;
    private static final VarHandle NEXT;
    private static final VarHandle UNREAD;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            TAIL = lookup.findVarHandle(Broadcast.class, "tail", long.class);
            NEXT = lookup.findVarHandle(Cursor.class, "next", long.class);
            UNREAD = lookup.findVarHandle(Node.class, "unread", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final int capacity;

    /** The tasks to wake, in insertion order. A task that reads items maps to its cursor. */
    private @Nullable Map<SerialTask, @Nullable Cursor<E>> tasks; // created for the first task

    private @Nullable AtomicReferenceArray<Node<E>> ring; // created for the first reader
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
        AtomicReferenceArray<Node<E>> nodes = ring;
        if (nodes != null && readers > 0) {
            nodes.setRelease((int) appended & (capacity - 1), new Node<>(appended, item, readers));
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
        AtomicReferenceArray<Node<E>> nodes = ring;
        if (nodes == null) {
            nodes = new AtomicReferenceArray<>(capacity);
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
            cursor.moveTo(Cursor.REMOVED);
            readers--;
        }
        if (registered.isEmpty()) {
            tasks = null;
            ring = null;
        }
    }

    /** The position of one reader. Only one thread at a time may read through it. */
    static final class Cursor<E> {

        private static final long REMOVED = Long.MAX_VALUE;

        private final Broadcast<E> source;
        private final AtomicReferenceArray<Node<E>> nodes;
        private long next; // lag() may read an older value

        private Cursor(Broadcast<E> source, AtomicReferenceArray<Node<E>> nodes, long next) {
            this.source = source;
            this.nodes = nodes;
            this.next = next;
        }

        boolean hasNext() {
            return next < source.tail();
        }

        /** Returns the number of published items that are still unread. */
        long lag() {
            return Math.max(0, source.tail() - next);
        }

        /** Returns the next item, or {@code null} if it was overwritten. Requires {@link #hasNext()}. */
        @Nullable
        E next() {
            long sequence = next;
            Node<E> node = nodes.getAcquire((int) sequence & (nodes.length() - 1));
            if (node == null || node.sequence != sequence || !NEXT.compareAndSet(this, sequence, sequence + 1)) {
                return null;
            }
            node.release(nodes);
            return node.item;
        }

        /** Skips to the end of the stream. Requires the writer's lock. */
        void skip() {
            if (next != REMOVED) {
                moveTo(source.appended);
            }
        }

        /** Moves the cursor and releases its unread items. Requires the writer's lock. */
        private void moveTo(long position) {
            long from = (long) NEXT.getAndSet(this, position);
            long end = source.appended;
            for (long sequence = Math.max(from, end - nodes.length()); sequence < end; sequence++) {
                Node<E> node = nodes.getAcquire((int) sequence & (nodes.length() - 1));
                if (node != null && node.sequence == sequence) {
                    node.release(nodes);
                }
            }
        }
    }

    private static final class Node<E> {

        private final long sequence;
        private final E item;

        @SuppressWarnings("UnusedVariable") // accessed through a VarHandle
        private int unread;

        Node(long sequence, E item, int readers) {
            this.sequence = sequence;
            this.item = item;
            this.unread = readers;
        }

        /** Decrements the reader count. The last reader removes the item, unless the writer has overwritten it. */
        void release(AtomicReferenceArray<Node<E>> nodes) {
            if ((int) UNREAD.getAndAdd(this, -1) == 1) {
                nodes.compareAndSet((int) sequence & (nodes.length() - 1), this, null);
            }
        }
    }
}
