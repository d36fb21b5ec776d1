package io.distsync.internal.concurrent;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A queue with one writer and any number of readers, each of which receives every item at its own pace. The writer never waits. A
 * queue that exceeds its bound drops its oldest items, and a slow reader then detects the overflow.
 *
 * @param <E> the type of the items
 */
public final class SharedQueue<E> {

    /*
     * Idea. All readers share one ring buffer, and each reader is a cursor into it, so appending costs the same for any number of
     * readers. (This is a lossy variant of the Disruptor: Thompson, Farley, Barker, Gee, Stewart, 2011.)
     *
     * Memory. The ring grows with the backlog. A reader records a checkpoint after the items that were available, or after STRIDE
     * items. The ring drops the items before the lowest checkpoint. A reference count per item would cost an atomic operation per
     * delivery.
     *
     * Threads. The writer's lock guards append, publish, cursor, skip and close. Reading an item needs no lock: a reader reads `tail`
     * and then the node, which the writer stores in the opposite order. The monitor of the ring guards the checkpoints, the
     * dropping and the resizing. Any thread may drop items for the budget, and takes no other lock meanwhile.
     */

    private static final int STRIDE = 256;
    private static final int INITIAL_LENGTH = 4;

    private final @Nullable MemoryBudget budget;
    private final int capacity;
    private @Nullable Ring ring; // exists while the queue has readers

    private SharedQueue(@Nullable MemoryBudget budget, int capacity) {
        this.budget = budget;
        this.capacity = capacity;
    }

    /** Returns a queue that keeps as many items as the budget allows. */
    public static <E> SharedQueue<E> within(MemoryBudget budget) {
        return new SharedQueue<>(budget, Integer.MAX_VALUE);
    }

    /** Returns a queue that keeps a number of items of any size. The number is rounded up to a power of two. */
    public static <E> SharedQueue<E> ofCapacity(int items) {
        return new SharedQueue<>(null, Integer.highestOneBit(Math.max(2, items) * 2 - 1));
    }

    public boolean hasReaders() {
        return ring != null;
    }

    /** Returns the approximate number of items that the queue holds. */
    public long size() {
        Ring current = ring;
        return current == null ? 0 : current.appended - current.head;
    }

    /** Returns the item at a distance from the last appended one, or {@code null} if it is dropped. Only the writer may call this method. */
    public @Nullable E fromEnd(long distance) {
        Ring current = ring;
        Node<E> node = current == null ? null : current.get(current.appended - 1 - distance);
        return node == null ? null : node.item;
    }

    /** Appends an item, which readers see after the next {@link #publish()}. Without readers, the item is dropped. */
    public void append(E item, long bytes) {
        Ring current = ring;
        if (current != null) {
            current.append(item, bytes);
        }
    }

    /** Makes all appended items visible together. */
    public void publish() {
        Ring current = ring;
        if (current != null) {
            current.publish();
        }
    }

    /** Adds a reader at the end of the queue. The caller closes the cursor. */
    public Cursor cursor() {
        Ring current = ring;
        if (current == null) {
            current = new Ring();
            ring = current;
            if (budget != null) {
                budget.add(current);
            }
        }
        return new Cursor(current);
    }

    /** The position of one reader. Only one thread at a time may read through it. */
    public final class Cursor {

        private final Ring items;
        private long next; // lag() may read an older value
        private long checkpoint; // written under the monitor of the ring
        private long nextCheckpoint;
        private volatile boolean closed;

        private Cursor(Ring items) {
            this.items = items;
            this.next = items.appended;
            this.checkpoint = next;
            items.add(checkpoint);
        }

        public boolean hasNext() {
            return next < items.tail && !closed;
        }

        /** Returns whether the queue has dropped an unread item. Another thread than the reader may receive an outdated result. */
        public boolean hasOverflowed() {
            return next < items.head;
        }

        /** Returns the number of published items that are still unread. */
        public long lag() {
            return closed ? 0 : Math.max(0, items.tail - next);
        }

        /** Returns the next item, or {@code null} if the queue has dropped it. Requires {@link #hasNext()}. */
        public @Nullable E next() {
            Node<E> node = items.get(next);
            if (node == null) {
                return null;
            }
            if (next == checkpoint) {
                nextCheckpoint = Math.min(items.tail, next + STRIDE);
            }
            if (++next == nextCheckpoint) {
                recordCheckpoint();
            }
            return node.item;
        }

        /** Skips to the end of the queue. */
        public void skip() {
            next = items.appended;
            recordCheckpoint();
        }

        private void recordCheckpoint() {
            synchronized (items) {
                if (!closed) {
                    items.add(next);
                    items.remove(checkpoint);
                    checkpoint = next;
                }
            }
        }

        /** Removes the reader, and releases the items that no other reader needs. */
        public void close() {
            synchronized (items) {
                if (closed) {
                    return;
                }
                closed = true;
                items.remove(checkpoint);
                if (!items.readersByCheckpoint.isEmpty()) {
                    return;
                }
            }
            ring = null;
            if (budget != null) {
                budget.remove(items);
            }
        }
    }

    /** @param endBytes the size of all items up to this one */
    private record Node<E>(long sequence, E item, long endBytes) {}

    private final class Ring implements MemoryBudget.Backlog {

        private final NavigableMap<Long, Integer> readersByCheckpoint = new TreeMap<>();
        private volatile AtomicReferenceArray<@Nullable Node<E>> nodes = new AtomicReferenceArray<>(INITIAL_LENGTH);

        /** The sequence number of the oldest item. */
        private volatile long head;

        /** The sequence number after the last published item. */
        private volatile long tail;

        private long appended;
        private long appendedBytes;
        private long chargedBytes;
        private long droppedBytes;

        void append(E item, long bytes) {
            long size = appended - head;
            if (size >= nodes.length() || (size == 0 && nodes.length() > 4 * STRIDE)) {
                resize();
            }
            appendedBytes += bytes;
            AtomicReferenceArray<@Nullable Node<E>> current = nodes;
            current.setRelease(index(appended, current), new Node<>(appended, item, appendedBytes));
            appended++;
        }

        private synchronized void resize() {
            long size = appended - head;
            if (size >= capacity) {
                dropBefore(head + 1);
                return;
            }
            int length = Math.max(INITIAL_LENGTH, 2 * Integer.highestOneBit((int) size));
            AtomicReferenceArray<@Nullable Node<E>> resized = new AtomicReferenceArray<>(length);
            for (long sequence = head; sequence < appended; sequence++) {
                resized.setPlain(index(sequence, resized), get(sequence));
            }
            nodes = resized;
        }

        void publish() {
            long bytes = appendedBytes - chargedBytes;
            chargedBytes = appendedBytes;
            if (budget != null && bytes > 0) {
                var unused = budget.charge(
                        bytes); // first, so that the new items are not dropped before anyone has seen them
            }
            tail = appended;
        }

        @Nullable
        Node<E> get(long sequence) {
            AtomicReferenceArray<@Nullable Node<E>> current = nodes;
            Node<E> node = current.getAcquire(index(sequence, current));
            return node != null && node.sequence == sequence ? node : null;
        }

        synchronized void add(long checkpoint) {
            readersByCheckpoint.merge(checkpoint, 1, Integer::sum);
        }

        /** A reader whose checkpoint lies more than a stride before the head has overflowed, and needs no item. */
        synchronized void remove(long checkpoint) {
            readersByCheckpoint.computeIfPresent(checkpoint, (same, count) -> count == 1 ? null : count - 1);
            Long lowest = readersByCheckpoint.ceilingKey(head - STRIDE);
            dropBefore(lowest == null ? tail : lowest);
        }

        @Override
        public synchronized long bytes() {
            Node<E> newest = get(tail - 1);
            return newest == null ? 0 : newest.endBytes - droppedBytes;
        }

        @Override
        public synchronized boolean shrink() {
            long size = tail - head;
            dropBefore(head + (size + 7) / 8);
            return size > 0;
        }

        private void dropBefore(long end) {
            if (end <= head) {
                return;
            }
            long endBytes = Objects.requireNonNull(get(end - 1)).endBytes;
            AtomicReferenceArray<@Nullable Node<E>> current = nodes;
            for (long sequence = head; sequence < end; sequence++) {
                current.setRelease(index(sequence, current), null);
            }
            head = end;
            if (budget != null) {
                budget.refund(endBytes - droppedBytes);
            }
            droppedBytes = endBytes;
        }

        private static int index(long sequence, AtomicReferenceArray<?> array) {
            return (int) sequence & (array.length() - 1);
        }
    }
}
