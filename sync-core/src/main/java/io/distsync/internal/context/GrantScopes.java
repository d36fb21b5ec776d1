package io.distsync.internal.context;

import io.distsync.backend.SyncBackend;
import io.distsync.internal.deployment.NodeState;
import io.distsync.internal.log.LogLimiter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads of a node that work under a grant, such as a lock. Each grant has a number. A {@link ReadFence} that has asked the store
 * after a number was drawn lets all holders up to that number read the local copy.
 */
public final class GrantScopes {

    /* Threads. Any thread may call any method. The monitor guards the counts of the users. */

    /** Has no holders. */
    public static final GrantScopes NONE = new GrantScopes(GrantScope.Clock.SYSTEM);

    private static final int SLOTS = 1024;
    private static final VarHandle COUNTS = MethodHandles.arrayElementVarHandle(int[].class);

    private final GrantScope.Clock clock;
    private final LogLimiter logLimiter = new LogLimiter();
    private final AtomicLong lastGrant = new AtomicLong();

    /** The grants up to this number precede a write that the copies of the node may not show. */
    private final AtomicLong lastOutdatedGrant = new AtomicLong();

    /** The open sections by a hash of their threads. It spares most other threads the lookup of the thread-local. */
    private final int[] sections = new int[SLOTS];

    @SuppressWarnings("ThreadLocalUsage") // A lock of one node must not delay the reads of another.
    private final ThreadLocal<@Nullable GrantScope> ofThread = new ThreadLocal<>();

    private int services;
    private int cacheSets;
    private volatile boolean isEnabled;
    private volatile CompletableFuture<Void> invalidationsSent = CompletableFuture.completedFuture(null);

    /** A write shows at once only in the copies of its own service, or of its own set of caches. */
    private volatile boolean hasSeparateCopies;

    public GrantScopes(GrantScope.Clock clock) {
        this.clock = clock;
    }

    /** The part of a thread's work that runs under one grant. Any thread may close it. */
    public interface Section extends AutoCloseable {

        Section NONE = () -> {};

        @Override
        void close();
    }

    /** A term or a run, which the starter may use on further threads. */
    public interface Granted {

        /** Calls {@link Grant#enter} for the calling thread. */
        Section orderReads();
    }

    /** Returns the holders of the node that uses this backend. A mocked service has no backend. */
    public static GrantScopes of(@Nullable SyncBackend backend) {
        return NodeState.of(backend).part(GrantScopes.class, () -> new GrantScopes(GrantScope.Clock.SYSTEM));
    }

    /** Counts a new service. The only service on a store in this process needs no checks, because it makes all writes itself. */
    public synchronized void addService(boolean isRemote, boolean confirmsReads) {
        count(1, 0);
        isEnabled = isEnabled || (confirmsReads && (isRemote || services > 1));
    }

    public void removeService() {
        count(-1, 0);
    }

    public void addCacheSet() {
        count(0, 1);
    }

    public void removeCacheSet() {
        count(0, -1);
    }

    private synchronized void count(int addedServices, int addedCacheSets) {
        services += addedServices;
        cacheSets += addedCacheSets;
        onUnshownWrite();
        hasSeparateCopies = services > 1 || cacheSets > 1;
    }

    /** Reports a write that the copies of the node may learn of only from the feed. No later holder inherits an earlier check. */
    public void onUnshownWrite() {
        lastOutdatedGrant.accumulateAndGet(lastGrant.get(), Math::max);
    }

    /**
     * Handles an invalidation that the store has not accepted, if it may be that of a holder. The next holder cannot know of it.
     *
     * @param delivery returns a future that completes when releases need not wait for the invalidation any longer
     */
    public void onUndeliveredInvalidation(Supplier<String> cache, Supplier<CompletableFuture<Void>> delivery) {
        if (Arrays.stream(sections).anyMatch(count -> count > 0)) {
            invalidationsSent = delivery.get();
            new GrantScope(clock, logLimiter)
                    .reportUnconfirmed(cache, "this node could not send an eviction to the next holder yet");
        }
    }

    /** Returns the future for which the release of a lock or permit waits. It never fails. */
    public CompletableFuture<Void> whenInvalidationsSent() {
        return invalidationsSent;
    }

    /** Returns the number of the newest grant. A request that starts later sees all that this grant must see. */
    public long lastGrant() {
        return lastGrant.get();
    }

    /** Returns the calling thread if it has an open section. A plain read suffices, because the thread itself has counted it. */
    public @Nullable GrantScope current() {
        return sections[slot()] == 0 ? null : lookUp();
    }

    private @Nullable GrantScope lookUp() {
        GrantScope holder = ofThread.get();
        return holder != null && holder.hasSections() ? holder : null;
    }

    @SuppressWarnings("deprecation") // Java 17 has no threadId().
    private static int slot() {
        return (int) Thread.currentThread().getId() & (SLOTS - 1);
    }

    /**
     * Makes the calling thread no holder until it closes the result. A codec or the supplier of an initial value may read another
     * handle under the lock of a view, which the thread with the store's reply may need.
     */
    public Section suspend() {
        GrantScope holder = current();
        if (holder == null) {
            return Section.NONE;
        }
        ofThread.remove();
        return () -> ofThread.set(holder);
    }

    /**
     * Returns a grant that draws its number at its first use.
     *
     * @param timeout the timeout of the service
     */
    public Grant newGrant(Duration timeout) {
        return new Grant(timeout);
    }

    /** The time for which the node has a lock, a permit, a run, a term or a shard. Its sections share their checks. */
    public final class Grant {

        private final Duration timeout;
        private volatile long number; // Racing threads may each draw one, and either is valid.

        private Grant(Duration timeout) {
            this.timeout = timeout;
        }

        /**
         * Makes the local reads of the calling thread include all that the store had acknowledged before the first call. Needs no I/O.
         *
         * @param lease the longest time for which a read waits for the store, as long as the grant is valid
         */
        public Section enter(Duration lease, BooleanSupplier isValid) {
            if (!isEnabled) {
                return Section.NONE;
            }
            long drawn = number;
            if (drawn == 0) {
                drawn = lastGrant.incrementAndGet();
                number = drawn;
            }
            return open(drawn, timeout, new GrantScope.Tenancy(lease, isValid));
        }

        /** As {@link #enter}, and also includes the writes of the node's earlier sections. */
        public Section enterAsSuccessor(Duration lease, BooleanSupplier isValid) {
            if (hasSeparateCopies || number <= lastOutdatedGrant.get()) {
                renew();
            }
            return enter(lease, isValid);
        }

        /** Makes the next section ask the store again. */
        public void renew() {
            number = 0;
        }
    }

    private Section open(long grant, Duration timeout, GrantScope.Tenancy tenancy) {
        GrantScope known = lookUp();
        GrantScope holder = known == null ? new GrantScope(clock, logLimiter) : known;
        int slot = slot();
        holder.open(grant, timeout, tenancy);
        ofThread.set(holder);
        COUNTS.getAndAdd(sections, slot, 1);
        return () -> {
            if (holder.close(tenancy)) {
                COUNTS.getAndAdd(sections, slot, -1);
            }
            if (lookUp() == null) {
                ofThread.remove();
            }
        };
    }
}
