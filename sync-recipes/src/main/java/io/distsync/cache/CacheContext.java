package io.distsync.cache;

import io.distsync.backend.CacheStore;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.GrantScope;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.context.ReadFence;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The store, the clock, the threads and the tables that the caches of one node share. */
final class CacheContext {

    /*
     * Threads. The scheduler advances the coarse clock and never runs application code. Workers run the steps of
     * asynchronous calls; their pool adds a thread if a dependent action waits for a future. Blocking loaders that
     * cannot use their caller's thread get one of their own.
     */

    /** The resolution of the clock that memory hits use. Reading the system clock would take longer than the hit. */
    private static final Duration TICK = Duration.ofMillis(10);

    private static final Duration URGENT_RETRY = Duration.ofMillis(50);

    /** More than the steps need, because the dependent actions of applications often block. They start on demand. */
    private static final int WORKERS = 64;

    private final CacheStore store;
    private final TimeSource time;
    private final long originNanos;
    private final RecipeRuntime runtime;
    private final @Nullable UnaryOperator<Runnable> loaderDecorator;
    private final ForkJoinPool workers;
    private final Set<CompletableFuture<Void>> delays = ConcurrentHashMap.newKeySet();
    private final HitClock hitClock = new HitClock();
    private final FeedStates feed;
    private final ReadFence fence;
    private final ReadFence feedFence;

    /** The delivery for which releases wait. It stays until nothing is pending, so an outage delays them only once. */
    private final AtomicReference<@Nullable CompletableFuture<Void>> urgentDelivery = new AtomicReference<>();

    private final EventCounts events = new EventCounts();
    private final ReloadPacing reloads = new ReloadPacing();
    private final ConcurrentHashMap<Invalidations, Boolean> undelivered = new ConcurrentHashMap<>();
    private volatile boolean closed;

    CacheContext(CacheStore store, RecipeRuntime runtime, @Nullable UnaryOperator<Runnable> loaderDecorator) {
        this.store = store;
        this.runtime = runtime;
        this.loaderDecorator = loaderDecorator;
        time = runtime.time();
        feed = new FeedStates(store.stripes());
        fence = new ReadFence(runtime.holders(), store::catchUp);
        feedFence = new ReadFence(runtime.holders(), feed::whenNormal);
        runtime.holders().addCacheSet();
        originNanos = time.nanos();
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        int threads = Math.max(WORKERS, Runtime.getRuntime().availableProcessors());
        workers = new ForkJoinPool(threads, pool -> worker(pool, classes), null, true);
    }

    void startClock() {
        repeat(TICK, () -> hitClock.tick(nanos()));
    }

    private static ForkJoinWorkerThread worker(ForkJoinPool pool, @Nullable ClassLoader classes) {
        ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
        thread.setName("distsync-caches-worker");
        thread.setContextClassLoader(classes);
        return thread;
    }

    Disagreements disagreements() {
        return Disagreements.of(runtime.service().backend());
    }

    GrantScopes holders() {
        return runtime.holders();
    }

    /**
     * Waits briefly until all caches have received the invalidations from before the grant, and returns whether they have.
     *
     * @param isHitWithoutFeed whether memory would answer although its feed is down
     */
    boolean catchUp(GrantScope holder, BooleanSupplier isHitWithoutFeed) {
        long readNanos = holder.nanos();
        return fence.tryPass(holder, readNanos)
                && (!isHitWithoutFeed.getAsBoolean() || feedFence.tryPass(holder, readNanos));
    }

    /** Repeats the pending invalidations quickly. The future completes when none is left, or after the short wait of a holder. */
    CompletableFuture<Void> deliverSoon() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> running = urgentDelivery.compareAndExchange(null, started);
        if (running == null) {
            deliverUntil(nanos() + GrantScope.SHORT_WAIT.toNanos(), started);
        }
        return running == null ? started : running;
    }

    private void deliverUntil(long deadlineNanos, CompletableFuture<Void> ended) {
        var unused = delay(URGENT_RETRY, Runnable::run).whenComplete((elapsed, closing) -> {
            List<Invalidations> pending = undelivered();
            if (closing != null || pending.isEmpty()) {
                urgentDelivery.set(null);
                ended.complete(null);
                return;
            }
            deliverUntil(deadlineNanos, ended);
            if (nanos() < deadlineNanos) {
                pending.forEach(Invalidations::retry);
            } else {
                ended.complete(null);
            }
        });
    }

    boolean isConfirmedFor(GrantScope holder) {
        return fence.isOpenFor(holder) && feed.mode() == CacheMode.NORMAL;
    }

    CacheStore store() {
        return store;
    }

    /** Returns the time since the start, so results can be compared directly. */
    long nanos() {
        return time.nanos() - originNanos;
    }

    /** Returns {@link #nanos()} as of the last tick. */
    long coarseNanos() {
        return hitClock.nanos();
    }

    @Nullable
    UnaryOperator<Runnable> loaderDecorator() {
        return loaderDecorator;
    }

    HitClock hitClock() {
        return hitClock;
    }

    FeedStates feed() {
        return feed;
    }

    EventCounts events() {
        return events;
    }

    ReloadPacing reloads() {
        return reloads;
    }

    /** Registers a cache after it has added a pending invalidation. */
    void addUndelivered(Invalidations invalidations) {
        undelivered.put(invalidations, true);
    }

    /** Returns the caches with pending invalidations, without visiting the idle ones. */
    List<Invalidations> undelivered() {
        for (Invalidations each : undelivered.keySet()) {
            undelivered.computeIfPresent(each, (same, present) -> each.hasPending() ? present : null);
        }
        return List.copyOf(undelivered.keySet());
    }

    /** Runs a task that does not block. */
    void execute(Runnable task) {
        try {
            workers.execute(task);
        } catch (RejectedExecutionException closing) {
            task.run();
        }
    }

    void executeBlocking(Runnable task) {
        runtime.callbacks().execute(task);
    }

    /** Runs an asynchronous operation with the calling thread as its executor, and returns its result. */
    <T> T await(Function<Executor, CompletableFuture<T>> operation) {
        CallerThread caller = new CallerThread(this::executeBlocking);
        return caller.await(operation.apply(caller));
    }

    /** Returns a future whose dependent actions run on the executor, or on this thread if the stage is complete. */
    static <T extends @Nullable Object> CompletableFuture<T> resumeOn(Executor executor, CompletableFuture<T> stage) {
        return stage.isDone() ? stage : stage.whenCompleteAsync((result, failure) -> {}, executor);
    }

    Scheduler.Cancellable schedule(Duration delay, Runnable task) {
        return runtime.scheduler().schedule(task, delay);
    }

    void repeat(Duration interval, Runnable task) {
        schedule(interval, () -> {
            if (!closed) {
                repeat(interval, task);
                task.run();
            }
        });
    }

    /** Returns a future that completes on the executor after the delay, or fails when the caches close. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    CompletableFuture<Void> delay(Duration delay, Executor executor) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        delays.add(elapsed);
        schedule(delay, () -> {
            delays.remove(elapsed);
            elapsed.complete(null);
        });
        if (closed) {
            elapsed.completeExceptionally(closedException());
        }
        return resumeOn(executor, elapsed);
    }

    void requireOpen() {
        if (closed) {
            throw closedException();
        }
    }

    static ServiceClosedException closedException() {
        return new ServiceClosedException("the caches are closed");
    }

    void rejectNewCalls() {
        closed = true;
        delays.forEach(delay -> delay.completeExceptionally(closedException()));
    }

    void close() {
        runtime.holders().removeCacheSet();
        store.close();
        runtime.close();
        workers.shutdown();
    }
}
