package io.distsync.lock;

import io.distsync.SyncService;
import io.distsync.error.NotAppliedException;
import io.distsync.lease.HeldAction;
import io.distsync.lease.HeldCall;
import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldStatus;
import io.distsync.queue.LockRequest;
import io.distsync.queue.Contender;
import io.distsync.queue.LeaseQueues;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Locks that hold in a whole cluster: at most one holder of a name at a time, first come, first served. A holder that
 * crashes loses its lock when the lease is over; one that lives renews it. Safe to share between threads.
 *
 * <pre>{@code
 * locks.withLock("order:42", Duration.ofSeconds(5), grant -> orders.ship(42, grant.token()));
 * }</pre>
 *
 * <p><b>What is promised.</b> By the clock of the store there is one holder at most, and a holder knows by its own
 * monotonic clock when it is not one any more, before the store grants the lock again ({@link LockGrant#isValid()}). Neither
 * holds if the store loses what it was told, or its clock jumps; and nothing here keeps a process that was paused from
 * going on where it was. What takes effect elsewhere has to check {@link LockGrant#token()}.
 *
 * <p>Any text but the empty one is a name, and there may be any number of them: a free lock costs the store next to nothing some
 * minutes later, and this process nothing when the garbage collector has run.
 */
public final class SyncLocks implements AutoCloseable {

    /*
     * Threads. Nothing is kept here; see LeaseQueues and LockRequest.
     */

    /**
     * After which the store may drop the topic of a free lock. Short, because there may be a lock for each order, and a topic takes
     * some kilobytes. Tokens keep growing when it returns.
     */
    static final Duration IDLE = Duration.ofMinutes(1);

    private final LeaseQueues queues;
    private final String owner;
    private final LockOptions defaults;

    private SyncLocks(Builder builder) {
        queues = new LeaseQueues(
                new LeaseQueues.Settings(
                        builder.service, "lock", builder.prefix, IDLE, builder.time, builder.scheduler),
                builder.metrics);
        owner = builder.owner;
        defaults = builder.defaults;
    }

    /** Locks of a service, with defaults. The service stays the caller's to close, after the locks. */
    public static SyncLocks using(SyncService service) {
        return builder(service).build();
    }

    /** Locks of a service, with settings. */
    public static Builder builder(SyncService service) {
        return new Builder(Objects.requireNonNull(service, "service"));
    }

    /**
     * Waits for the lock; {@link #tryLock(String, Duration, LockOptions)} with the defaults.
     */
    public Optional<LockGrant> tryLock(String name, Duration wait) {
        return tryLock(name, wait, defaults);
    }

    /**
     * Waits for the lock.
     *
     * @param wait for how long to wait for other holders; zero to take the lock only if it is free. The answer of the store is
     *     waited for within the {@linkplain SyncService#timeout() timeout} of the service, however short this is
     * @return the grant, to be closed; empty if others had it for all that time, as far as was known
     * @throws NotAppliedException if the store could not be asked in time, or the waiting thread was interrupted, whose flag
     *     stays set then; the lock is not held
     * @throws io.distsync.error.OutcomeUnknownException if the store did not answer; the lock is not held, but others may find
     *     it taken until the lease is over
     * @throws IllegalArgumentException if the name is empty, or the wait is negative or longer than a year
     */
    public Optional<LockGrant> tryLock(String name, Duration wait, LockOptions options) {
        return queues.await(claim(name, wait, options), LockGrant::new);
    }

    /** {@link #tryLockAsync(String, Duration, LockOptions)} with the defaults. */
    public CompletableFuture<Optional<LockGrant>> tryLockAsync(String name, Duration wait) {
        return tryLockAsync(name, wait, defaults);
    }

    /**
     * {@link #tryLock(String, Duration, LockOptions)} without waiting. What depends on the future runs on threads made for it.
     * Whoever completes it otherwise, by cancelling or by a timeout, does not get the lock.
     */
    public CompletableFuture<Optional<LockGrant>> tryLockAsync(String name, Duration wait, LockOptions options) {
        return queues.whenGranted(claim(name, wait, options), LockGrant::new);
    }

    /**
     * Does something while holding the lock, and gives it back. {@link #callWithLock} is for code that throws a checked exception,
     * and {@link #runWithLock} for code that returns nothing.
     *
     * @return what the action returns
     * @throws LockNotAcquiredException if others had the lock for as long as {@code wait}; the action was not called
     * @throws io.distsync.error.SyncException as {@link #tryLock(String, Duration)}; the action was not called
     */
    public <R> R withLock(String name, Duration wait, Function<? super LockGrant, ? extends R> action) {
        return withLock(name, wait, defaults, action);
    }

    /** {@link #withLock(String, Duration, Function)} with options. */
    public <R> R withLock(
            String name, Duration wait, LockOptions options, Function<? super LockGrant, ? extends R> action) {
        return this.<R, RuntimeException>callWithLock(name, wait, options, action::apply);
    }

    /**
     * {@link #withLock(String, Duration, Function)} for code that may throw a checked exception, which reaches the caller as it is.
     */
    public <R, E extends Exception> R callWithLock(
            String name, Duration wait, HeldCall<? super LockGrant, ? extends R, E> call) throws E {
        return callWithLock(name, wait, defaults, call);
    }

    /** {@link #callWithLock(String, Duration, HeldCall)} with options. */
    public <R, E extends Exception> R callWithLock(
            String name, Duration wait, LockOptions options, HeldCall<? super LockGrant, ? extends R, E> call)
            throws E {
        try (LockGrant grant = tryLock(name, wait, options).orElseThrow(() -> busy(name, wait))) {
            return call.call(grant);
        }
    }

    /**
     * {@link #withLock(String, Duration, Function)} for code that returns nothing. It may throw a checked exception, which reaches
     * the caller as it is.
     *
     * <pre>{@code
     * locks.runWithLock("nightly report", Duration.ofSeconds(5), grant -> Files.writeString(report, text));
     * }</pre>
     */
    public <E extends Exception> void runWithLock(String name, Duration wait, HeldAction<? super LockGrant, E> action)
            throws E {
        runWithLock(name, wait, defaults, action);
    }

    /** {@link #runWithLock(String, Duration, HeldAction)} with options. */
    public <E extends Exception> void runWithLock(
            String name, Duration wait, LockOptions options, HeldAction<? super LockGrant, E> action) throws E {
        try (LockGrant grant = tryLock(name, wait, options).orElseThrow(() -> busy(name, wait))) {
            action.run(grant);
        }
    }

    private LockNotAcquiredException busy(String name, Duration wait) {
        return new LockNotAcquiredException(queues.holders(name, wait));
    }

    private LockRequest claim(String name, Duration wait, LockOptions options) {
        Objects.requireNonNull(options, "options");
        return queues.claim(name, wait, line -> new LockWaiter(line, owner, options.isShared(), options.terms(), wait));
    }

    /** What is held here and waited for at this moment, by name; without a question to the store. */
    public List<HoldStatus> status() {
        return queues.status();
    }

    /**
     * Ends all waits for locks, which fail, and waits for the store to know, for five seconds at most. A grant that is still in use
     * stays valid: it is renewed until it is closed, or until the service is. Then it expires, of which {@link LockGrant#onLost} tells.
     */
    @Override
    public void close() {
        queues.close();
    }

    /** Settings of locks. */
    public static final class Builder {

        private final SyncService service;
        private String prefix = "lock:";
        private String owner = "";
        private LockOptions defaults = LockOptions.defaults();
        private TimeSource time = TimeSource.system();
        private HoldMetrics metrics = HoldMetrics.NONE;
        private @Nullable Scheduler scheduler;

        private Builder(SyncService service) {
            this.service = service;
        }

        /** Put before the name of a lock to get that of its topic; {@code lock:} if it is not set. */
        public Builder prefix(String value) {
            prefix = Objects.requireNonNull(value, "prefix");
            return this;
        }

        /** What others see of a holder: the host and the process, for example. At most 1,000 characters. */
        public Builder owner(String value) {
            owner = Contender.checkOwner(value);
            return this;
        }

        /** How locks are held that are asked for without saying so. */
        public Builder defaults(LockOptions value) {
            defaults = Objects.requireNonNull(value, "defaults");
            return this;
        }

        /** The clock that leases are judged by. */
        public Builder time(TimeSource value) {
            time = Objects.requireNonNull(value, "time");
            return this;
        }

        /** Receives measurements. */
        public Builder metrics(HoldMetrics value) {
            metrics = Objects.requireNonNull(value, "metrics");
            return this;
        }

        /** What keeps the time; stays the caller's to close. If not set, there is a thread for it. */
        public Builder scheduler(Scheduler value) {
            scheduler = Objects.requireNonNull(value, "scheduler");
            return this;
        }

        public SyncLocks build() {
            return new SyncLocks(this);
        }
    }
}
