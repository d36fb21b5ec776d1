package io.distsync.event;

import io.distsync.backend.Subscription;
import io.distsync.internal.recipe.CloseAwaiter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The running projections, event handlers and subscriptions of one event store. Thread-safe. */
final class EventWork implements EventProcessing {

    /* Threads. The monitor guards the threads, so an interrupt never reaches a thread that has finished its work. */

    /** A projection or a subscription. Its methods do not block, and a repeated call has no further effect. */
    interface Worker {

        /** Returns a future that completes when the worker no longer runs application code. */
        CompletableFuture<Void> suspend();

        void resume();

        /** Returns whether the work has an effect outside this process. */
        default boolean isShared() {
            return false;
        }
    }

    private final Supplier<HandlerStart> now;
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();

    /** The threads that run application code, each with a future that completes when it has returned. */
    private final Map<Thread, CompletableFuture<Void>> threads = new HashMap<>();

    private volatile @Nullable Function<DataSource, SqlReadModel.Transactions> transactions;
    private volatile @Nullable HandlerStart startup;
    private volatile CompletableFuture<Void> readiness = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> sharedWorker = new CompletableFuture<>();
    private volatile boolean shuttingDown;
    private volatile boolean suspended;
    private final AtomicInteger deliveries = new AtomicInteger();

    EventWork(Supplier<HandlerStart> now) {
        this.now = now;
    }

    @Override
    public void beginStartup() {
        startup = now.get();
    }

    @Override
    public void switchVersionsAfter(CompletionStage<?> ready) {
        CompletableFuture<Void> succeeded = new CompletableFuture<>();
        ready.thenRun(() -> succeeded.complete(null));
        readiness = succeeded;
    }

    /** Returns a future that completes when the application is ready, and never fails. */
    CompletableFuture<Void> readiness() {
        return readiness;
    }

    /** Returns the start of a handler that is defined now. */
    HandlerStart now() {
        return Objects.requireNonNullElseGet(startup, now);
    }

    @Override
    public void useTransactions(Function<DataSource, SqlReadModel.Transactions> source) {
        transactions = source;
    }

    @Override
    public void beginShutdown() {
        shuttingDown = true;
    }

    @Override
    public CompletableFuture<Void> suspend() {
        shuttingDown = true;
        suspended = true;
        CompletableFuture<Void> stopped = CloseAwaiter.all(workers.stream().map(Worker::suspend));
        return isHandlerThread() ? whenOtherHandlersReturn() : stopped;
    }

    private synchronized CompletableFuture<Void> whenOtherHandlersReturn() {
        return CloseAwaiter.all(otherThreads().map(threads::get));
    }

    private Stream<Thread> otherThreads() {
        return threads.keySet().stream().filter(thread -> thread != Thread.currentThread());
    }

    @Override
    public void resume() {
        startup = null;
        suspended = false;
        shuttingDown = false;
        workers.forEach(Worker::resume);
    }

    @Override
    public synchronized void interrupt() {
        otherThreads().forEach(Thread::interrupt);
    }

    synchronized Subscription register(Worker worker) {
        workers.add(worker);
        if (worker.isShared()) {
            sharedWorker.complete(null);
        }
        return () -> workers.remove(worker);
    }

    boolean isShuttingDown() {
        return shuttingDown;
    }

    boolean isSuspended() {
        return suspended;
    }

    <E> ReadModel<E> withTransactions(ReadModel<E> model) {
        Function<DataSource, SqlReadModel.Transactions> source = transactions;
        return source != null && model instanceof SqlReadModel<E> sql ? sql.withTransactions(source) : model;
    }

    /** Runs a task that calls application code. */
    void run(Runnable task) {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        synchronized (this) {
            threads.put(Thread.currentThread(), returned);
        }
        try {
            task.run();
        } finally {
            synchronized (this) {
                threads.remove(Thread.currentThread());
            }
            returned.complete(null);
        }
    }

    /** Returns whether the current thread runs a handler, and therefore must not wait for the handlers. */
    synchronized boolean isHandlerThread() {
        return threads.containsKey(Thread.currentThread());
    }

    @Override
    public boolean isBusy() {
        return deliveries.get() > 0;
    }

    /** Counts as busy until {@link #endDelivery}. A projector that only polls the store is not busy. */
    void beginDelivery() {
        deliveries.incrementAndGet();
    }

    void endDelivery() {
        deliveries.decrementAndGet();
    }

    @Override
    public synchronized CompletableFuture<Void> whenSharedConsumerStarted() {
        if (sharedWorker.isDone() && workers.stream().noneMatch(Worker::isShared)) {
            sharedWorker = new CompletableFuture<>();
        }
        return sharedWorker.copy();
    }
}
