package io.distsync.semaphore;

import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.backend.Subscription;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CallResults;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.HoldOptions;
import io.distsync.internal.recipe.queue.LeaseQueues;
import io.distsync.internal.recipe.queue.LockRequest;
import io.distsync.internal.recipe.queue.QueueEntry;
import io.distsync.lease.HeldAction;
import io.distsync.lease.HeldCall;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A fair, cluster-wide counting semaphore. A live holder renews the lease of its permits. The permits of a crashed
 * holder become available when the lease expires. This class is thread-safe.
 *
 * <p>To limit concurrency, wrap each call in {@code semaphore.withPermit(wait, permit -> …)}. Acquiring and releasing
 * cost one round trip each, and acquiring reads one entry per holder. The semaphore therefore suits tens or hundreds of
 * permits, and work that takes milliseconds or longer.
 */
public final class SyncSemaphore {

    /*
     * Threads. The mutable fields are volatile. The last known capacity only sizes reads, so a stale
     * value costs an additional read at worst.
     */

    /** The common prefix of the capacity key and the keys of the queue entries. */
    private static final String COMMON_PREFIX = "q";

    /**
     * The key of the capacity. It sorts before all queue entries, so a descending read reaches it right after the first
     * entry.
     */
    static final String CAPACITY = COMMON_PREFIX;

    private static final Pattern RESIZED = Pattern.compile(" \\(declared \\d+\\)$");
    private static final Duration DECLARATION_INTERVAL = Duration.ofSeconds(10);

    private final LeaseQueues queues;
    private final UnusedSemaphores unusedSemaphores;
    private final SyncMap<Contender> map;
    private final String name;
    private final String owner;
    private final int declaredPermits;
    private final TimeSource time;
    private final HoldOptions holdOptions;
    private final QueueView view = new QueueView(this);
    private final Disagreements disagreements;
    private volatile int lastCapacity;
    private volatile @Nullable Long declaredAtNanos;

    /** The stored capacity that this node has reported as a disagreement, if any. */
    private volatile @Nullable Contender reported;

    SyncSemaphore(
            LeaseQueues queues,
            UnusedSemaphores unusedSemaphores,
            SyncMap<Contender> map,
            String name,
            String owner,
            int declaredPermits,
            TimeSource time,
            HoldOptions holdOptions,
            Disagreements disagreements) {
        this.queues = queues;
        this.unusedSemaphores = unusedSemaphores;
        this.map = map;
        this.name = name;
        this.owner = owner;
        this.time = time;
        this.holdOptions = holdOptions;
        this.lastCapacity = declaredPermits;
        this.declaredPermits = declaredPermits;
        this.disagreements = disagreements;
    }

    /** Returns the name that was passed to {@link SyncSemaphores#semaphore}, without the topic prefix. */
    public String name() {
        return name;
    }

    /** Acquires one permit. See {@link #tryAcquire(int, Duration)}. */
    public Optional<Permit> tryAcquire(Duration wait) {
        return tryAcquire(1, wait);
    }

    /**
     * Acquires all requested permits or none, blocking while too few are available. A smaller request does not overtake
     * an earlier, larger request.
     *
     * @param permits from 1 to {@link SyncSemaphores#MAX_PERMITS}. A request above the capacity waits for a {@link
     *     #resize}
     * @param wait how long to wait for other holders, or zero to acquire only free permits. Even with a shorter wait,
     *     the store has the full {@linkplain io.distsync.SyncService#timeout() timeout} of the service to reply
     * @return the permits, which the caller must close, or empty if they were last known to be taken when the wait
     *     ended
     * @throws io.distsync.error.NotAppliedException if the store was not reached in time or the thread was interrupted.
     *     No permit is held, and the interrupt flag is preserved
     * @throws io.distsync.error.OutcomeUnknownException if the store did not reply. No permit is held, but the permits
     *     may appear taken until the lease expires
     * @throws IllegalArgumentException if the number is out of range, or the wait is negative or longer than a year
     */
    public Optional<Permit> tryAcquire(int permits, Duration wait) {
        return queues.acquire(request(permits, wait), Permit::new);
    }

    /** Acquires one permit. See {@link #tryAcquireAsync(int, Duration)}. */
    public CompletableFuture<Optional<Permit>> tryAcquireAsync(Duration wait) {
        return tryAcquireAsync(1, wait);
    }

    /**
     * Acquires permits like {@link #tryAcquire(int, Duration)}, but without blocking. The future completes on a
     * callback thread. Cancelling or completing the future, for example with a timeout, cancels the request.
     */
    public CompletableFuture<Optional<Permit>> tryAcquireAsync(int permits, Duration wait) {
        return queues.acquireAsync(request(permits, wait), Permit::new);
    }

    /**
     * Acquires a permit, runs the action and releases the permit. Use {@link #callWithPermit} for an action that throws
     * a checked exception, and {@link #runWithPermit} for an action without a result.
     *
     * @return the result of the action. If it is a {@code CompletionStage}, the release follows its completion
     * @throws IllegalArgumentException if the result is other unfinished work, such as a {@code Mono}
     * @throws NoPermitException if no permit became available within the wait. The action did not run
     * @throws io.distsync.error.SyncException if {@link #tryAcquire(int, Duration)} fails. The action did not run
     */
    public <R> R withPermit(Duration wait, Function<? super Permit, ? extends R> action) {
        return this.<R, RuntimeException>callWithPermit(wait, action::apply);
    }

    /** Variant of {@link #withPermit} that propagates a checked exception unchanged. */
    public <R, E extends Exception> R callWithPermit(Duration wait, HeldCall<? super Permit, ? extends R, E> call)
            throws E {
        Permit permit = tryAcquire(wait).orElseThrow(() -> busy(wait));
        try {
            return CallResults.releasingAfter(call.call(permit), "withPermit", permit::close, permit::releaseAsync);
        } catch (Throwable e) {
            permit.close();
            throw e;
        }
    }

    /** Variant of {@link #withPermit} for an action without a result. A checked exception propagates unchanged. */
    public <E extends Exception> void runWithPermit(Duration wait, HeldAction<? super Permit, E> action) throws E {
        try (Permit permit = tryAcquire(wait).orElseThrow(() -> busy(wait))) {
            action.run(permit);
        }
    }

    private NoPermitException busy(Duration wait) {
        return new NoPermitException(queues.busyMessage(name, wait));
    }

    private LockRequest request(int permits, Duration wait) {
        SyncSemaphores.requirePermits(permits, 1);
        LockRequest created = queues.request(
                name,
                new Contender(owner, permits, false),
                holdOptions,
                wait,
                request -> new PermitWaiter(request, this));
        var unused = created.finished().thenRun(() -> unusedSemaphores.onUsed(name));
        return created;
    }

    /**
     * Sets the total number of permits for the whole cluster, whatever its nodes declare now or later, and waits for the store to confirm. Holders keep their
     * permits. If they hold more than the new total, requests wait until enough permits are released.
     *
     * @param permits from 0, which blocks all requests, to {@link SyncSemaphores#MAX_PERMITS}
     */
    public void resize(int permits) {
        SyncSemaphores.requirePermits(permits, 0);
        Contender resized = new Contender(owner + resizeNote(declaredPermits), permits, false);
        var unused = map.put(CAPACITY, resized);
        onCapacity(resized);
        queues.notifyHolders(map.topic().name()); // The inventory can no longer derive the holders from the capacity.
    }

    /** Returns the total number of permits: that of the last {@link #resize}, which this method reads from the store, or else the declared one. */
    public int permits() {
        return map.get(CAPACITY).map(entry -> onCapacity(entry.value())).orElse(declaredPermits);
    }

    /**
     * Reads from the store how many permits are neither held nor requested. The result can be stale when it is
     * returned.
     */
    public int availablePermits() {
        long requested = 0;
        String after = null;
        MapPage<Contender> page;
        do {
            page = map.read(new Range(QueueEntry.KEY_PREFIX, after, Limits.MAX_PAGE, Order.ASCENDING));
            for (MapEntry<Contender> entry : page.entries()) {
                requested += entry.value().permits();
                after = entry.key();
            }
        } while (page.more());
        return (int) Math.max(0, permits() - requested);
    }

    void close() {
        map.close();
    }

    // --- for waiters ------------------------------------------------------------------------------------------------

    QueueView view() {
        return view;
    }

    int declaredPermits() {
        return declaredPermits;
    }

    /** Subscribes to the capacity and all queue entries. */
    Subscription follow(MapListener<Contender> listener) {
        return map.follow(Scope.entries(), Version.ABSENT, listener);
    }

    /** Selects the new entry, as many earlier entries as can hold permits, and the capacity. */
    Range selectionOfJoin() {
        return new Range(COMMON_PREFIX, null, lastCapacity + 2, Order.DESCENDING);
    }

    /** Selects as many entries before the key as can hold permits, and the capacity. */
    Selection selectionBefore(String key) {
        return new Range(COMMON_PREFIX, key, lastCapacity + 1, Order.DESCENDING);
    }

    /** Returns the number that applies on this node. */
    int permitsOf(Contender stored) {
        return isResized(stored) ? stored.permits() : declaredPermits;
    }

    /** Only a resize stores 0. */
    static boolean isResized(Contender capacity) {
        return capacity.permits() == 0 || RESIZED.matcher(capacity.owner()).find();
    }

    /** Returns the number that applies, and reports a declaration that has changed since a resize. */
    int onCapacity(Contender stored) {
        int permits = permitsOf(stored);
        lastCapacity = permits;
        if (permits != declaredPermits && !stored.owner().endsWith(resizeNote(declaredPermits))) {
            if (reported == null) {
                reported = stored;
                disagreements.report(
                        Disagreements.Kind.SEMAPHORE,
                        map.topic().name(),
                        "Semaphore '" + Text.quote(name) + "' is declared with " + declaredPermits
                                + " permits, but was resized to " + permits + ". Call resize(" + declaredPermits
                                + "), or declare " + permits);
            }
        } else if (reported != null && !stored.equals(reported)) {
            reported = null;
            disagreements.resolve(Disagreements.Kind.SEMAPHORE, map.topic().name());
        }
        return permits;
    }

    /** Ends the owner of a resized capacity. It tells nodes with the same declaration that the difference is intended. */
    private static String resizeNote(int declared) {
        return " (declared " + declared + ")";
    }

    /** Replaces another declaration in the store, which the inventory shows. Nodes that disagree do so only now and then. */
    int declareOver(Versioned<Contender> stored) {
        int permits = onCapacity(stored.value());
        Long last = declaredAtNanos;
        if (permits != stored.value().permits()
                && (last == null || time.nanos() - last > DECLARATION_INTERVAL.toNanos())) {
            declaredAtNanos = time.nanos();
            var unused = storeDeclaration(stored.version());
        }
        return permits;
    }

    /** Reads the capacity from the store. If the store has none, this call writes the declared number of permits. */
    CompletableFuture<Integer> loadCapacity() {
        return storeDeclaration(Version.ABSENT).thenApply(this::declareOver);
    }

    private CompletableFuture<Versioned<Contender>> storeDeclaration(Version expected) {
        return map.compareAndSetAsync(CAPACITY, expected, new Contender(owner, declaredPermits, false))
                .thenApply(result -> result.current());
    }
}
