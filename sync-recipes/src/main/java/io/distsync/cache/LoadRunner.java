package io.distsync.cache;

import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.Levels.Intent;
import io.distsync.cache.Levels.Ticket;
import io.distsync.cache.SharedLoad.Result;
import io.distsync.error.DeadlineExceededException;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the loaders of one cache: once for concurrent callers, with timeouts, stale values and refreshes. */
final class LoadRunner<V> {

    /*
     * Threads. The first caller of a key runs the load on its executor, and later callers join it. A joining caller may
     * already know of a write that the load has missed. A logical clock orders calls and reads, and a caller that began
     * after the result was last known to be current starts again, unless it has left its thread.
     */

    private static final Logger log = LoggerFactory.getLogger(LoadRunner.class);
    private static final int MAX_CONCURRENT_REFRESHES = 16;
    private static final int REFRESH_ATTEMPTS = 10;
    private static final int RENEWALS_PER_HOLD = 3;

    final LoaderContext callers;
    private final String name;
    private final Levels<V> levels;
    private final Claims<V> claims;
    private final CacheContext context;
    private final CacheOptions options;
    private final CacheCounters counters;
    private final MemoryLevel<V> memory;
    private final AtomicLong logicalClock = new AtomicLong();
    private final Set<Address> refreshing = ConcurrentHashMap.newKeySet();

    /** Calls the application's loader for one key. */
    interface Loader<V> {
        CompletionStage<? extends @Nullable V> load();
    }

    LoadRunner(String name, Levels<V> levels, Claims<V> claims) {
        this.name = name;
        this.levels = levels;
        this.claims = claims;
        context = levels.context;
        options = levels.options;
        counters = levels.counters;
        memory = levels.memory;
        callers = new LoaderContext(name, context.loaderDecorator());
    }

    /** Runs a blocking loader on the calling thread, unless a timeout may end the call before the loader returns. */
    Hit<V> get(CacheKey key, Loader<V> loader) {
        requireNoRecursion(key);
        boolean mayTimeOut = !options.hardTimeout().isZero()
                || (!options.softTimeout().isZero() && memory.table.retained(key) != null);
        // Even without a timeout, an interrupt moves the load to another thread.
        return callers.with(
                loader,
                carried -> context.await(caller ->
                        new Call(key, carried, caller, mayTimeOut ? context::executeBlocking : Runnable::run).start()));
    }

    CompletableFuture<Hit<V>> getAsync(CacheKey key, Loader<V> loader) {
        requireNoRecursion(key);
        return callers.with(loader, carried -> new Call(key, carried, context::execute, Runnable::run).start());
    }

    /**
     * Blocks until the caller has joined a load of this node, found a value, or called the loader. It awaits no load of another node, because
     * only another thread could take over if that load failed.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is the result.
    CompletableFuture<Hit<V>> startOnCaller(CacheKey key, Loader<V> loader) {
        requireNoRecursion(key);
        return callers.with(
                loader,
                carried -> context.await(caller -> new Call(key, carried, caller, Runnable::run).startOnCaller()));
    }

    private void requireNoRecursion(CacheKey key) {
        SharedLoad<V> running = memory.loads.get(key.address());
        if (running != null && Thread.currentThread().equals(running.loaderThread)) {
            throw new IllegalStateException("a loader of cache " + Text.quote(name) + " loads its own key");
        }
    }

    /** Reloads an entry in the background, unless another node does or too many refreshes are running. */
    void refresh(MemoryEntry<V> entry, Loader<V> loader) {
        CacheKey key = entry.key;
        if (refreshing.size() >= MAX_CONCURRENT_REFRESHES || !refreshing.add(key.address())) {
            return;
        }
        postponeRefresh(entry);
        var unused = callers.with(
                        loader,
                        carried -> levels.read(key, Intent.REFRESH, context::execute)
                                .thenComposeAsync(answer -> reload(answer.ticket(), carried), context::executeBlocking))
                .whenComplete((done, failure) -> {
                    refreshing.remove(key.address());
                    if (failure != null) {
                        log.debug("A refresh of cache '{}' failed", Text.printable(name), failure);
                    }
                });
    }

    private CompletableFuture<Void> reload(Ticket ticket, Loader<V> loader) {
        if (ticket.granted() && ticket.token() != CacheStore.NO_TOKEN) {
            return run(ticket, loader, Runnable::run)
                    .thenCompose(found -> levels.fill(ticket, found.value(), context::execute))
                    .thenRun(() -> {});
        }
        MemoryEntry<V> reread = memory.table.freshById(ticket.key());
        if (reread != null) {
            postponeRefresh(reread);
        }
        return CompletableFuture.completedFuture(null);
    }

    private void postponeRefresh(MemoryEntry<V> entry) {
        long next = context.nanos() + CacheRules.refreshWindow(options).toNanos() / REFRESH_ATTEMPTS;
        if (next > entry.refreshAtNanos) {
            entry.refreshAtNanos = next;
        }
    }

    /** Runs a loader, and holds its token meanwhile. */
    private CompletableFuture<Found<V>> run(Ticket ticket, Loader<V> loader, Executor loaderExecutor) {
        long startNanos = context.nanos();
        Renewal renewal = new Renewal(ticket);
        renewal.schedule();
        return CompletableFuture.supplyAsync(
                        () -> loader.load().thenApply(value -> new Found<V>(value)), loaderExecutor)
                .thenCompose(Function.identity())
                .whenComplete((found, failure) -> {
                    renewal.stop();
                    counters.loadNanos.add(context.nanos() - startNanos);
                    (failure == null ? counters.loads : counters.loadFailures).increment();
                    if (failure != null) {
                        levels.hold(ticket, Duration.ZERO);
                    }
                });
    }

    /** Extends the hold of a token until it is stopped. */
    private final class Renewal {

        private final Ticket ticket;
        private volatile Scheduler.Cancellable timer = () -> {};
        private volatile boolean stopped;

        Renewal(Ticket ticket) {
            this.ticket = ticket;
        }

        void schedule() {
            timer = context.schedule(options.loadWait().dividedBy(RENEWALS_PER_HOLD), () -> {
                if (!stopped && levels.mayHold(ticket)) {
                    levels.hold(ticket, options.loadWait());
                    schedule();
                }
            });
        }

        void stop() {
            stopped = true;
            timer.cancel();
        }
    }

    /** One call that has missed memory. */
    private final class Call {

        private final CacheKey key;
        private final Loader<V> loader;
        private final Executor executor;
        private final Executor loaderExecutor;
        private final long beganAt = logicalClock.incrementAndGet();
        private final CompletableFuture<Hit<V>> result = new CompletableFuture<>();
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile @Nullable SharedLoad<V> awaited;
        private volatile long lastReadAt;
        private volatile boolean ranLoader;

        /** Completes when the call no longer needs the thread of its caller. It is {@code null} if any thread may load. */
        private @Nullable CompletableFuture<Void> handedOver;

        Call(CacheKey key, Loader<V> loader, Executor executor, Executor loaderExecutor) {
            this.key = key;
            this.loader = loader;
            this.executor = executor;
            this.loaderExecutor = loaderExecutor;
        }

        CompletableFuture<Hit<V>> start() {
            after(options.softTimeout(), this::serveStale);
            after(options.hardTimeout(), this::timeOut);
            var unused = joinOrLead().whenComplete((hit, failure) -> {
                if (failure != null) {
                    fail(failure);
                } else if (end(ranLoader ? counters.misses : counters.storeHits)) {
                    result.complete(hit);
                }
            });
            return result;
        }

        @SuppressWarnings("FutureReturnValueIgnored") // The caller receives the inner future.
        CompletableFuture<CompletableFuture<Hit<V>>> startOnCaller() {
            CompletableFuture<Void> free = new CompletableFuture<>();
            handedOver = free;
            return CompletableFuture.anyOf(free, start()).handle((first, failure) -> result);
        }

        private void handOver() {
            if (handedOver != null) {
                handedOver.complete(null);
            }
        }

        private CompletableFuture<Hit<V>> joinOrLead() {
            SharedLoad<V> own = new SharedLoad<>(key);
            SharedLoad<V> running = memory.loads.computeIfAbsent(key.address(), absent -> own);
            SharedLoad<V> load = handedOver == null || running.key.matches(key) ? running : own;
            awaited = load;
            if (load == own) {
                lead(own);
            } else {
                handOver();
            }
            return CacheContext.resumeOn(executor, load.result).thenCompose(loaded -> {
                boolean usable = handedOver != null || (loaded.currentAt() > beganAt && load.key.matches(key));
                Hit<V> hit = usable ? loaded.hit() : memory.table.freshById(key);
                return hit == null ? joinOrLead() : CompletableFuture.completedFuture(hit);
            });
        }

        private void lead(SharedLoad<V> load) {
            Runnable beforeRead = () -> lastReadAt = logicalClock.incrementAndGet();
            beforeRead.run();
            var unused = (handedOver == null
                            ? claims.claim(key, Intent.LOAD, executor, beforeRead)
                            : levels.read(key, Intent.LOAD, executor))
                    .thenCompose(answer -> {
                        Hit<V> hit = answer.hit();
                        return hit == null
                                ? loadAndFill(answer.ticket(), load)
                                : CompletableFuture.completedFuture(new Result<>(hit, lastReadAt));
                    })
                    .whenComplete((loaded, failure) -> {
                        memory.loads.remove(key.address(), load);
                        if (failure == null) {
                            load.result.complete(loaded);
                        } else {
                            load.result.completeExceptionally(failure);
                        }
                    });
        }

        private CompletableFuture<Result<V>> loadAndFill(Ticket ticket, SharedLoad<V> load) {
            ranLoader = true;
            long loadedAt = logicalClock.incrementAndGet();
            return run(ticket, () -> callLoader(load), loaderExecutor).thenCompose(found -> {
                long filledAt = logicalClock.incrementAndGet();
                return levels.fill(ticket, found.value(), executor).thenApply(filled -> {
                    Hit<V> current = filled.current();
                    return current == null ? new Result<>(found, loadedAt) : new Result<>(current, filledAt);
                });
            });
        }

        private CompletionStage<? extends @Nullable V> callLoader(SharedLoad<V> load) {
            load.loaderThread = Thread.currentThread();
            try {
                return loader.load();
            } finally {
                load.loaderThread = null;
                handOver();
            }
        }

        private void after(Duration timeout, Runnable action) {
            if (!timeout.isZero()) {
                Scheduler.Cancellable timer = context.schedule(timeout, () -> executor.execute(action));
                var unused = result.whenComplete((hit, failure) -> timer.cancel());
            }
        }

        private void timeOut() {
            memory.loads.remove(key.address(), awaited); // a loader that hangs must not block its key for ever
            fail(new DeadlineExceededException("a load of cache " + Text.quote(name) + " exceeded the hard timeout of "
                    + Text.of(options.hardTimeout())));
        }

        private void fail(Throwable failure) {
            serveStale();
            if (end(counters.misses)) {
                result.completeExceptionally(failure);
            }
        }

        private void serveStale() {
            Hit<V> stale = options.staleIfError().isZero() ? null : memory.table.retained(key);
            if (stale != null && end(counters.misses)) {
                counters.staleHits.increment();
                result.complete(stale);
            }
        }

        /** Counts the call and returns true, unless it has already ended. */
        private boolean end(LongAdder outcome) {
            boolean first = !ended.getAndSet(true);
            if (first) {
                outcome.increment();
            }
            return first;
        }
    }
}
