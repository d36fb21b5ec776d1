package io.distsync.cache;

import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.State;
import io.distsync.cache.FeedStates.Condition;
import io.distsync.cache.MemoryStripe.Watch;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one cache: its entries, its stripes, and the loads that callers may join. The first request for a key
 * creates its stripe. Until then, an event has neither an entry to remove nor a reply to overtake.
 */
final class MemoryLevel<V> {

    /*
     * Threads. The monitor orders the creation of a stripe with the events that affect all its keys. It is taken before
     * the monitor of a stripe.
     */

    private static final long NO_CLEAR = -1;
    /** A message that arrives later than this clears its stripe a second time, which costs only hits. */
    private static final long CLEAR_RETENTION_NANOS = Duration.ofSeconds(10).toNanos();

    final CacheContext context;
    final CacheOptions options;
    final EntryTable<V> table;
    /** An invalidation removes the load of its key, so that later callers do not wait for an outdated value. */
    final ConcurrentHashMap<Address, SharedLoad<V>> loads = new ConcurrentHashMap<>();
    /** The monitor of a stripe guards the watches of its ids. */
    final ConcurrentHashMap<String, Watch> watches = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Integer, MemoryStripe<V>> stripes = new ConcurrentHashMap<>();
    /** The position of the last clear in each stripe, or {@code null} if there was no recent clear. */
    private long @Nullable [] lastClears;

    private long lastClearAtNanos;
    private volatile boolean closed;

    MemoryLevel(CacheContext context, CacheOptions options, CacheCounters counters) {
        this.context = context;
        this.options = options;
        table = new EntryTable<>(context.hitClock(), options.maximumSize(), counters);
    }

    MemoryStripe<V> stripe(Address key) {
        MemoryStripe<V> stripe = stripes.get(key.stripe());
        return stripe != null ? stripe : create(key.stripe());
    }

    private synchronized MemoryStripe<V> create(int index) {
        return stripes.computeIfAbsent(
                index, absent -> new MemoryStripe<>(this, context.feed().of(index)));
    }

    private void ifCreated(int index, Consumer<MemoryStripe<V>> event) {
        MemoryStripe<V> stripe = stripes.get(index);
        if (stripe != null) {
            event.accept(stripe);
        }
    }

    /** Returns the state that reads of the stripe follow. */
    State state(int index) {
        MemoryStripe<V> stripe = stripes.get(index);
        return stripe != null ? stripe.state() : context.feed().of(index).state();
    }

    void invalidate(Address key, long position) {
        loads.remove(key);
        ifCreated(key.stripe(), stripe -> stripe.invalidate(key.id(), position));
    }

    void discard(Address key) {
        loads.remove(key);
        ifCreated(key.stripe(), stripe -> stripe.discard(key.id()));
    }

    /** Applies a clear once, although its sender receives both the reply and the message. */
    synchronized void clear(int index, long position) {
        if (lastClears == null) {
            lastClears = new long[context.store().stripes()];
            Arrays.fill(lastClears, NO_CLEAR);
        }
        lastClearAtNanos = context.coarseNanos();
        loads.keySet().removeIf(key -> key.stripe() == index);
        if (lastClears[index] != position) {
            lastClears[index] = position;
            ifCreated(index, MemoryStripe::discardAll);
        }
    }

    synchronized void discardAll(int index) {
        if (lastClears != null) {
            lastClears[index] = NO_CLEAR;
        }
        loads.keySet().removeIf(key -> key.stripe() == index);
        ifCreated(index, MemoryStripe::discardAll);
    }

    synchronized void changeState(int index, Condition next) {
        ifCreated(index, stripe -> stripe.enter(next));
    }

    void sweep() {
        table.sweep();
        synchronized (this) {
            if (context.coarseNanos() - lastClearAtNanos > CLEAR_RETENTION_NANOS) {
                lastClears = null;
            }
        }
    }

    boolean isClosed() {
        return closed;
    }

    synchronized void close() {
        closed = true;
        stripes.values().forEach(MemoryStripe::discardAll);
        table.sweep();
    }
}
