package io.distsync.lock;

import io.distsync.SyncService;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.admin.ResourceKind;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CallResults;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.KeptLocks;
import io.distsync.internal.recipe.queue.LeaseQueues;
import io.distsync.internal.recipe.queue.LockRequest;
import io.distsync.lease.HeldAction;
import io.distsync.lease.HeldCall;
import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;

/**
 * Fair, cluster-wide locks. Each name has at most one exclusive holder at a time, and requests are granted in arrival
 * order. A live holder renews its lease. A crashed holder loses the lock when the lease expires. This class is
 * thread-safe.
 *
 * <pre>{@code
 * locks.withLock("order:42", Duration.ofSeconds(5), grant -> orders.ship(42, grant.token()));
 * }</pre>
 *
 * <p><b>Guarantees.</b> Mutual exclusion holds by the clock of the store. A holder detects expiry with its own
 * monotonic clock before the store grants the lock again (see {@link LockGrant#isValid()}). Both guarantees require
 * that the store loses no data and that its clock does not jump. A paused process can still resume its work after it
 * has lost the lock, so external resources must check {@link LockGrant#token()}.
 *
 * <p><b>Nested calls.</b> The methods of this class are not reentrant: a thread that requests a lock that it holds
 * waits for itself. Pass the grant to the nested code, which can call {@link LockGrant#reenter()}.
 *
 * <p>Any non-empty string is a valid name, and the number of names is unlimited. A free lock takes almost no space in
 * the store after a few minutes, and no memory in this process after garbage collection.
 */
public final class SyncLocks implements AutoCloseable {

    /*
     * Threads. This class has no mutable state. LeaseQueues manages the requests and their threads.
     */

    private static final TopicOwner OWNER =
            TopicPriority.QUEUE.declareOwner("lock:", Trait.UNTRACED, Trait.SHARED_METERS);

    /**
     * The idle time after which the store may drop the topic of a free lock. It is short because an application may use
     * one lock per order, and each topic takes several kilobytes. Tokens keep growing when the topic is created again.
     */
    static final Duration IDLE = Duration.ofMinutes(1);

    /** Outlasts the default lease of a crashed holder. */
    private static final Duration MAX_WAIT_WHILE_KEEPING = Duration.ofSeconds(30);

    private final LeaseQueues queues;
    private final String owner;
    private final LockOptions defaults;

    private SyncLocks(RecipeRuntime runtime, Builder builder) {
        queues = new LeaseQueues(runtime, "lock", IDLE, builder.metrics);
        owner = builder.owner;
        defaults = builder.defaults;
    }

    /** Creates locks with default settings. The caller closes the locks first and then the service. */
    public static SyncLocks using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for locks on the given service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    /** Calls {@link #tryLock(String, Duration, LockOptions)} with the default options. */
    public Optional<LockGrant> tryLock(String name, Duration wait) {
        return tryLock(name, wait, defaults);
    }

    /**
     * Acquires the lock, blocking while it is busy.
     *
     * <p>In a read-write transaction, an exclusive lock {@linkplain LockGrant#keepForTransaction() lasts until that transaction
     * ends}, unless the options {@linkplain LockOptions#releasedAtOnce() release it at once}.
     *
     * @param wait how long to wait for other holders, or zero to acquire only a free lock. Even with a shorter wait,
     *     the store has the full {@linkplain SyncService#timeout() timeout} of the service to reply
     * @return the grant, which the caller must close, or empty if the lock was last known to be busy when the wait
     *     ended
     * @throws NotAppliedException if the store was not reached in time or the thread was interrupted. The lock is not
     *     held, and the interrupt flag is preserved
     * @throws LockNotAcquiredException if the wait is longer than 30 seconds, and has lasted that long while the caller's transaction
     *     keeps a lock that the caller has released. Two such transactions could otherwise wait for each other
     * @throws io.distsync.error.OutcomeUnknownException if the store did not reply. The lock is not held, but it may
     *     appear busy until the lease expires
     * @throws IllegalArgumentException if the name is empty, or the wait is negative or longer than a year
     */
    public Optional<LockGrant> tryLock(String name, Duration wait, LockOptions options) {
        LeaseQueues.checkWait(wait);
        boolean isLimited = wait.compareTo(MAX_WAIT_WHILE_KEEPING) > 0
                && KeptLocks.describeReleased().isPresent();
        Optional<LockGrant> grant = acquire(name, isLimited ? MAX_WAIT_WHILE_KEEPING : wait, options);
        if (grant.isEmpty() && isLimited) {
            throw busy(name, MAX_WAIT_WHILE_KEEPING);
        }
        if (options.isKept() && TransactionWatch.get().isInTransaction()) {
            grant.ifPresent(LockGrant::keepForTransaction);
        }
        return grant;
    }

    private Optional<LockGrant> acquire(String name, Duration wait, LockOptions options) {
        Objects.requireNonNull(options, "options");
        KeptLocks.Kept kept = KeptLocks.find(queues, name);
        return kept == null
                ? queues.acquire(request(name, wait, options), LockGrant::new)
                : kept.acquireAgain(wait, options.holdOptions(), options.isShared())
                        .map(LockGrant::new);
    }

    /** Returns the options for calls that pass none. */
    public LockOptions defaults() {
        return defaults;
    }

    /** Calls {@link #tryLockAsync(String, Duration, LockOptions)} with the default options. */
    public CompletableFuture<Optional<LockGrant>> tryLockAsync(String name, Duration wait) {
        return tryLockAsync(name, wait, defaults);
    }

    /**
     * Acquires the lock like {@link #tryLock(String, Duration, LockOptions)}, but without blocking. The future
     * completes on a callback thread. Cancelling or completing the future, for example with a timeout, cancels the
     * request.
     */
    public CompletableFuture<Optional<LockGrant>> tryLockAsync(String name, Duration wait, LockOptions options) {
        LockRequest request = request(name, wait, options);
        Optional<LockGrant> kept = Optional.ofNullable(KeptLocks.find(queues, name))
                .flatMap(own -> own.acquireAgain(Duration.ZERO, options.holdOptions(), options.isShared()))
                .map(LockGrant::new);
        return kept.isPresent()
                ? CompletableFuture.completedFuture(kept)
                : queues.acquireAsync(request, LockGrant::new);
    }

    /**
     * Acquires the lock, runs the action and releases the lock. Use {@link #callWithLock} for an action that throws a
     * checked exception, and {@link #runWithLock} for an action without a result.
     *
     * @return the result of the action. If it is a {@code CompletionStage}, the release follows its completion
     * @throws IllegalArgumentException if the result is other unfinished work, such as a {@code Mono}
     * @throws LockNotAcquiredException if the lock stayed busy for the whole wait. The action did not run
     * @throws io.distsync.error.SyncException if {@link #tryLock(String, Duration)} fails. The action did not run
     */
    public <R> R withLock(String name, Duration wait, Function<? super LockGrant, ? extends R> action) {
        return withLock(name, wait, defaults, action);
    }

    /** Variant of {@link #withLock(String, Duration, Function)} with explicit options. */
    public <R> R withLock(
            String name, Duration wait, LockOptions options, Function<? super LockGrant, ? extends R> action) {
        return this.<R, RuntimeException>callWithLock(name, wait, options, action::apply);
    }

    /** Variant of {@link #withLock(String, Duration, Function)} that propagates a checked exception unchanged. */
    public <R, E extends Exception> R callWithLock(
            String name, Duration wait, HeldCall<? super LockGrant, ? extends R, E> call) throws E {
        return callWithLock(name, wait, defaults, call);
    }

    /** Variant of {@link #callWithLock(String, Duration, HeldCall)} with explicit options. */
    public <R, E extends Exception> R callWithLock(
            String name, Duration wait, LockOptions options, HeldCall<? super LockGrant, ? extends R, E> call)
            throws E {
        LockGrant grant = tryLock(name, wait, options).orElseThrow(() -> busy(name, wait));
        try {
            return CallResults.releasingAfter(call.call(grant), "withLock", grant::close, grant::releaseAsync);
        } catch (Throwable e) {
            grant.close();
            throw e;
        }
    }

    /**
     * Variant of {@link #withLock(String, Duration, Function)} for an action without a result. A checked exception
     * propagates unchanged.
     *
     * <pre>{@code
     * locks.runWithLock("nightly report", Duration.ofSeconds(5), grant -> Files.writeString(report, text));
     * }</pre>
     */
    public <E extends Exception> void runWithLock(String name, Duration wait, HeldAction<? super LockGrant, E> action)
            throws E {
        runWithLock(name, wait, defaults, action);
    }

    /** Variant of {@link #runWithLock(String, Duration, HeldAction)} with explicit options. */
    public <E extends Exception> void runWithLock(
            String name, Duration wait, LockOptions options, HeldAction<? super LockGrant, E> action) throws E {
        try (LockGrant grant = tryLock(name, wait, options).orElseThrow(() -> busy(name, wait))) {
            action.run(grant);
        }
    }

    private LockNotAcquiredException busy(String name, Duration wait) {
        return new LockNotAcquiredException(queues.busyMessage(name, wait)
                + KeptLocks.describeReleased()
                        .map(kept -> ", while the caller's transaction keeps " + kept
                                + " until it ends. Acquire locks in the same order everywhere, or pass LockOptions.defaults().releasedAtOnce()"
                                + " for a lock that protects no rows")
                        .or(() -> KeptLocks.otherKeeperOf(queues, name)
                                .map(thread -> ". Its holder has released it, but the open transaction of thread '"
                                        + Text.printable(thread.getName())
                                        + "' keeps it. Do not let that transaction wait for this call"))
                        .orElse(""));
    }

    private LockRequest request(String name, Duration wait, LockOptions options) {
        Objects.requireNonNull(options, "options");
        Contender contender = new Contender(owner, 1, options.isShared());
        return queues.request(name, contender, options.holdOptions(), wait, LockWaiter::new);
    }

    /**
     * Returns the current holders and waiters of this instance, sorted by lock name. This method does not contact the
     * store.
     */
    public List<HoldStatus> status() {
        return queues.status();
    }

    /**
     * Returns the kind {@code locks} for a {@link io.distsync.admin.SyncAdmin}. It lists the busy locks of the whole cluster that have
     * this prefix, and offers to release a holder or a minimum hold. This method does not contact the store.
     */
    public ResourceKind inventory() {
        return new LockInventory(queues);
    }

    /**
     * Fails all waiting requests and waits up to five seconds for the store to remove their entries. An open grant
     * stays valid and is renewed until it is closed. If the service is closed first, the grant expires and its {@link
     * LockGrant#onLost} callbacks run.
     */
    @Override
    public void close() {
        queues.close();
    }

    /** A builder for {@link SyncLocks}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private String owner = "";
        private LockOptions defaults = LockOptions.defaults();
        private HoldMetrics metrics = HoldMetrics.NONE;

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "locks").prefix(OWNER.prefix()));
        }

        /** Sets the prefix that turns a lock name into a topic name. The default is {@code lock:}. */
        public Builder prefix(String value) {
            runtime.prefix(value);
            return this;
        }

        /**
         * Sets the process name that is stored with each request, such as host and process id. The limit is 1,000
         * characters.
         */
        public Builder owner(String value) {
            owner = Contender.checkOwner(value);
            return this;
        }

        /** Sets the options for calls that pass none. The default is {@link LockOptions#defaults()}. */
        public Builder defaults(LockOptions value) {
            defaults = Objects.requireNonNull(value, "defaults");
            return this;
        }

        /** Sets the receiver of metrics. By default, no metrics are recorded. */
        public Builder metrics(HoldMetrics value) {
            metrics = Objects.requireNonNull(value, "metrics");
            return this;
        }

        /** Sets the callback pool for a test. The locks close the pool. */
        Builder callbackPool(ExecutorService value) {
            runtime.callbackPool(() -> value);
            return this;
        }

        /** Creates the locks, which the caller closes before the service. Does not access the store. */
        public SyncLocks build() {
            return new SyncLocks(runtime.build(), this);
        }
    }
}
