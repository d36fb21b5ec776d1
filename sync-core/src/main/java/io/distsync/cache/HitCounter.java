package io.distsync.cache;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** An exact counter whose increment usually needs no atomic instruction, which would take as long as a memory hit. */
final class HitCounter {

    /*
     * Threads. The first thread that uses a slot owns it and is its only writer. Other threads with the same slot use
     * the adder. A sum frees the slots of terminated threads, and the next owner continues their count.
     */

    private static final int SLOTS = 128;

    /** Gives each count its own cache line. */
    private static final int STRIDE = 8;

    private final AtomicReferenceArray<@Nullable Thread> owners = new AtomicReferenceArray<>(SLOTS);
    private final AtomicLongArray counts = new AtomicLongArray(SLOTS * STRIDE);
    private final LongAdder others = new LongAdder();

    @SuppressWarnings("deprecation") // Thread.threadId needs Java 19.
    void increment() {
        Thread thread = Thread.currentThread();
        int slot = (int) thread.getId() & (SLOTS - 1);
        Thread owner = owners.get(slot);
        if (owner == thread || (owner == null && owners.compareAndSet(slot, null, thread))) {
            counts.setOpaque(slot * STRIDE, counts.getPlain(slot * STRIDE) + 1);
        } else {
            others.increment();
        }
    }

    long sum() {
        long sum = others.sum();
        for (int slot = 0; slot < SLOTS; slot++) {
            Thread owner = owners.get(slot);
            if (owner != null && !owner.isAlive()) {
                owners.compareAndSet(slot, owner, null);
            }
            sum += counts.get(slot * STRIDE);
        }
        return sum;
    }
}
