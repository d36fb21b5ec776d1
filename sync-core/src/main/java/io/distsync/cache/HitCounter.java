package io.distsync.cache;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An exact counter whose increment usually needs no atomic instruction, which would take as long as a memory hit. */
final class HitCounter {

    /*
     * Threads. The first thread that uses a slot owns it and is its only writer. Other threads with the same slot use
     * the adder. A sum frees the slots of terminated threads, and the next owner continues their count.
     */

    private static final int SLOTS = 128;

    private final Slot[] slots = Stream.generate(Slot::new).limit(SLOTS).toArray(Slot[]::new);
    private final LongAdder others = new LongAdder();

    @SuppressWarnings("deprecation") // Thread.threadId needs Java 19.
    void increment() {
        Thread thread = Thread.currentThread();
        Slot slot = slots[(int) thread.getId() & (slots.length - 1)];
        Thread owner = slot.owner;
        if (owner == thread || (owner == null && slot.replaceOwner(null, thread))) {
            slot.setOpaque(slot.getPlain() + 1);
        } else {
            others.increment();
        }
    }

    long sum() {
        long sum = others.sum();
        for (Slot slot : slots) {
            Thread owner = slot.owner;
            if (owner != null && !owner.isAlive()) {
                slot.replaceOwner(owner, null);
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

        synchronized boolean replaceOwner(@Nullable Thread expected, @Nullable Thread next) {
            boolean matches = owner == expected;
            if (matches) {
                owner = next;
            }
            return matches;
        }
    }
}
