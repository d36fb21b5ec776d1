package io.distsync.internal.write;

import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.CachedValues;
import io.distsync.internal.context.ServiceContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The slots of one topic by their keys. It keeps the most recently used idle ones, so that the next write of their keys needs no read. Older entries move to the {@link EntryCache}. Only
 * steps use this class.
 */
final class SlotTable {

    private static final int MAX_IDLE_SLOTS = 256;
    private static final int MAX_IDLE_BYTES = 8 << 20;
    private static final int SLOT_BYTES = 200;

    private final Map<Object, WriteSlot<Write<?>>> slots = new HashMap<>(4);
    final EntryCache cache = new EntryCache();
    private final Memory memory;

    /** The share holds this callback weakly. */
    private final Runnable onShareRevoked;

    /** Is {@code null} if the store has the same objects in this heap, or the table ends with a transaction. */
    private final CachedValues.@Nullable Share share;

    private @Nullable WriteSlot<Write<?>> oldestIdle;
    private @Nullable WriteSlot<Write<?>> newestIdle;
    private int idleCount;
    private long idleBytes;

    SlotTable(TopicClient<?> client, Steps steps, Memory memory) {
        ServiceContext context = client.context();
        this.memory = memory;
        this.onShareRevoked = () -> context.dispatcher().execute(() -> steps.step(this::trim));
        this.share = client.throttle() == null ? null : context.cachedValues().newShare(onShareRevoked);
    }

    @Nullable
    WriteSlot<Write<?>> find(Object key) {
        return slots.get(key);
    }

    Collection<WriteSlot<Write<?>>> all() {
        return slots.values();
    }

    /** Returns the slot of a key, which stays until it is {@linkplain #release released}. */
    WriteSlot<Write<?>> obtain(Object key) {
        WriteSlot<Write<?>> slot = slots.computeIfAbsent(key, WriteSlot::new);
        if (slot.isIdle) {
            unlink(slot);
            memory.add(slot.storedBytes());
        }
        return slot;
    }

    /** Sets the entry of a slot that is in use. */
    void store(WriteSlot<Write<?>> slot, @Nullable Guess entry) {
        memory.add((entry == null ? 0 : entry.bytes()) - slot.storedBytes());
        slot.stored = entry;
    }

    /** Ends the use of a slot that has no writes. */
    void release(WriteSlot<Write<?>> slot) {
        if (slot.stored == null) {
            slots.remove(slot.key, slot);
            if (slot.key instanceof String key) {
                cache.remove(key);
            }
        } else if (!slot.isIdle) {
            memory.add(-slot.storedBytes());
            slot.isIdle = true;
            slot.missedBefore = cache.missed;
            slot.older = newestIdle;
            if (newestIdle == null) {
                oldestIdle = slot;
            } else {
                newestIdle.newer = slot;
            }
            newestIdle = slot;
            idleCount++;
            idleBytes += SLOT_BYTES + slot.storedBytes();
            trim();
        }
    }

    private void trim() {
        while (idleCount > MAX_IDLE_SLOTS || (idleBytes > MAX_IDLE_BYTES && idleCount > 1)) {
            WriteSlot<Write<?>> slot = Objects.requireNonNull(oldestIdle);
            Guess entry = Objects.requireNonNull(slot.stored);
            if (share != null && slot.key instanceof String key && (slot.isInput || cache.contains(key))) {
                cache.put(key, entry.version(), entry.payload(), slot.missedBefore);
            }
            dropOldest();
        }
        while (share != null && cache.size() > 0 && !share.hasSpareRoom(idleBytes + cache.bytes())) {
            cache.removeOldest();
        }
        if (share != null && !share.keeps(idleBytes + cache.bytes())) {
            dropIdle();
        }
    }

    void dropIdle() {
        cache.clear();
        while (idleCount > 0) {
            dropOldest();
        }
    }

    private void dropOldest() {
        WriteSlot<Write<?>> slot = Objects.requireNonNull(oldestIdle);
        unlink(slot);
        slot.stored = null;
        slots.remove(slot.key);
    }

    private void unlink(WriteSlot<Write<?>> slot) {
        if (slot.older == null) {
            oldestIdle = slot.newer;
        } else {
            slot.older.newer = slot.newer;
        }
        if (slot.newer == null) {
            newestIdle = slot.older;
        } else {
            slot.newer.older = slot.older;
        }
        slot.older = null;
        slot.newer = null;
        slot.isIdle = false;
        idleCount--;
        idleBytes -= SLOT_BYTES + slot.storedBytes();
    }
}
