package io.distsync.cache;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** An exact counter whose increment usually needs no atomic instruction, which would take as long as a memory hit. */
final class HitCounter {

    /*
     * Threads. The first thread that uses a slot owns it and is its only writer. Other threads with the same slot use
     * the adder. A sum frees the slots of terminated threads, and the next owner continues their count.
     * The monitor orders the creation of slots and the changes of their owners.
     */

    private static final int SLOTS = 128;

    /** Stands for each slot that no thread has used. It never has an owner. */
    private static final Slot UNUSED = new Slot();

    private final Slot[] slots = new Slot[SLOTS];
    private final LongAdder others = new LongAdder();

    HitCounter() {
        Arrays.fill(slots, UNUSED);
    }

    @SuppressWarnings("deprecation") // Thread.threadId needs Java 19.
    void increment() {
        Thread thread = Thread.currentThread();
        int index = (int) thread.getId() & (slots.length - 1);
        Slot slot = slots[index];
        Thread owner = slot.owner;
        if (owner == thread) {
            slot.setOpaque(slot.getPlain() + 1);
        } else {
            if (owner == null) {
                occupy(index, thread);
            }
            others.increment();
        }
    }

    @SuppressWarnings("ReferenceEquality") // UNUSED is a marker
    private synchronized void occupy(int index, Thread thread) {
        if (slots[index] == UNUSED) {
            slots[index] = new Slot();
        }
        if (slots[index].owner == null) {
            slots[index].owner = thread;
        }
    }

    synchronized long sum() {
        long sum = others.sum();
        for (Slot slot : slots) {
            Thread owner = slot.owner;
            if (owner != null && !owner.isAlive()) {
                slot.owner = null;
            }
            sum += slot.get();
        }
        return sum;
    }

    /** A count with its owner. */
    @SuppressWarnings({"serial", "unused"}) // Slots are never serialized. The padding separates their cache lines.
    private static final class Slot extends AtomicLong {

        volatile @Nullable Thread owner;
        private long pad1, pad2, pad3, pad4, pad5, pad6, pad7;
    }
}
