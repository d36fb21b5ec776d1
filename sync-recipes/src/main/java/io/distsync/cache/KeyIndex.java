package io.distsync.cache;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash table with linear probing whose slots refer directly to the entries. A hit reads one object fewer than in a
 * {@code ConcurrentHashMap}, and its code is small enough to be inlined. An entry can be removed even if the application
 * has modified its key.
 *
 * <p>The table omits an entry that finds no slot nearby, which bounds the cost of colliding keys. The cache then finds that
 * entry by its encoded key.
 */
final class KeyIndex<E extends KeyIndex.Keyed> {

    /*
     * Threads. The monitor orders the writes, and reads take no lock. An entry never moves within an array, and no slot
     * on the way to it becomes null, so a read finds each entry that stays in the table.
     */

    private static final int MAX_PROBES = 64;
    private static final int MIN_SLOTS = 2 * MAX_PROBES;
    private static final int GOLDEN_RATIO = 0x9E3779B9;
    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Keyed[].class);
    private static final Keyed TOMBSTONE = new Keyed(new Object(), 0);

    private volatile @Nullable Keyed[] slots = new Keyed[MIN_SLOTS];
    private volatile boolean incomplete;
    private int entries;
    private int tombstones;

    /** An object with a key, and the hash code that the key had at first. */
    static class Keyed {

        private final Object indexKey;
        private final int hash;

        Keyed(Object indexKey, int hash) {
            this.indexKey = indexKey;
            this.hash = hash;
        }

        private boolean has(Object key, int keyHash) {
            return hash == keyHash && (indexKey == key || (this != TOMBSTONE && key.equals(indexKey)));
        }
    }

    @SuppressWarnings("unchecked") // Only the tombstone has another type.
    @Nullable
    E get(Object key) {
        int hash = key.hashCode();
        @Nullable Keyed[] table = slots;
        int mask = table.length - 1;
        int home = home(hash, mask);
        int slot = home & mask;
        do {
            Keyed found = (Keyed) SLOT.getAcquire(table, slot);
            if (found == null || found.has(key, hash)) {
                return (E) found;
            }
            slot = (slot + 1) & mask;
        } while (slot != ((home + MAX_PROBES) & mask));
        return null;
    }

    /** Returns whether an entry was ever omitted. */
    boolean isIncomplete() {
        return incomplete;
    }

    /** Adds an entry, or replaces the one with an equal key. */
    synchronized void put(E entry) {
        Keyed added = entry;
        int slot = find(slots, added.hash, found -> found.has(added.indexKey, added.hash));
        if (slot >= 0 && slots[slot] != null) {
            SLOT.setRelease(slots, slot, added);
            return;
        }
        add(slots, added);
        if (entries + tombstones >= slots.length / 2) {
            rebuild();
        }
    }

    /** Removes exactly this entry, if the table has it. */
    synchronized void remove(E entry) {
        Keyed removed = entry;
        int slot = find(slots, removed.hash, found -> found == removed);
        if (slot < 0 || slots[slot] == null) {
            return;
        }
        SLOT.setRelease(slots, slot, TOMBSTONE);
        entries--;
        tombstones++;
        int mask = slots.length - 1;
        for (; slots[slot] == TOMBSTONE && slots[(slot + 1) & mask] == null; slot = (slot - 1) & mask) {
            SLOT.setRelease(slots, slot, (Keyed) null);
            tombstones--;
        }
    }

    private void add(@Nullable Keyed[] table, Keyed entry) {
        int slot = find(table, entry.hash, found -> found == TOMBSTONE);
        if (slot < 0) {
            incomplete = true;
            return;
        }
        if (table[slot] == TOMBSTONE) {
            tombstones--;
        }
        SLOT.setRelease(table, slot, entry);
        entries++;
    }

    /** Copies the entries to an array that is at most a third full. */
    private void rebuild() {
        @Nullable Keyed[] table = new Keyed[Math.max(MIN_SLOTS, 2 * Integer.highestOneBit(3 * entries))];
        entries = 0;
        tombstones = 0;
        for (int slot = 0; slot < slots.length; slot++) {
            Keyed entry = slots[slot];
            if (entry != null && entry != TOMBSTONE) {
                add(table, entry);
            }
        }
        slots = table;
    }

    /** Returns the first slot for the hash code that is empty or passes the test, or else -1. */
    private static int find(@Nullable Keyed[] table, int hash, Predicate<Keyed> test) {
        int mask = table.length - 1;
        for (int probe = 0; probe < MAX_PROBES; probe++) {
            int slot = (home(hash, mask) + probe) & mask;
            Keyed found = table[slot];
            if (found == null || test.test(found)) {
                return slot;
            }
        }
        return -1;
    }

    /** Uses Fibonacci hashing, which spreads consecutive hash codes evenly. */
    private static int home(int hash, int mask) {
        return (hash * GOLDEN_RATIO) >>> Integer.numberOfLeadingZeros(mask);
    }
}
