package io.distsync.cache;

import io.distsync.cache.LoadRunner.Loader;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the thread-local variables of a caller to a loader of one cache that runs on another thread. */
final class LoaderContext {

    private static final Logger log = LoggerFactory.getLogger(LoaderContext.class);

    private final String cache;
    private final @Nullable UnaryOperator<Runnable> decorator;
    private final LogLimiter logLimiter = new LogLimiter();

    LoaderContext(String cache, @Nullable UnaryOperator<Runnable> decorator) {
        this.cache = cache;
        this.decorator = decorator;
    }

    /** Passes the call a loader that runs in the present context of the calling thread. */
    <V, R> R with(Loader<V> loader, Function<Loader<V>, R> call) {
        Captured caller = new Captured();
        try {
            return call.apply(() -> CompletableFuture.supplyAsync(loader::load, caller)
                    .<@Nullable V>thenCompose(stage -> stage.<@Nullable V>thenApply(value -> value)));
        } finally {
            caller.leave();
        }
    }

    /** Returns a future whose dependent actions run in the present context of the calling thread if a load follows. */
    <T extends @Nullable Object> CompletableFuture<T> carryTo(CompletableFuture<T> lookup, Predicate<T> isMiss) {
        if (lookup.isDone()) {
            return lookup;
        }
        Captured caller = new Captured();
        CompletableFuture<T> result = new CompletableFuture<>();
        var unused = lookup.thenAccept(found -> {
                    Executor executor = isMiss.test(found) ? caller : Runnable::run;
                    executor.execute(() -> result.complete(found));
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    }
                });
        caller.leave();
        return result;
    }

    /**
     * Runs a task on the current thread, in the context of the thread that has created this object. A decorator may be
     * written for other tasks, such as those of a request, so its failure does not fail the load.
     */
    private final class Captured implements Executor {

        private volatile @Nullable Thread caller = Thread.currentThread();
        private final AtomicReference<@Nullable Runnable> pending = new AtomicReference<>();
        private Runnable decorated = () -> {};
        private @Nullable RuntimeException failure;

        Captured() {
            try {
                if (decorator != null) {
                    decorated = decorator.apply(this::runPending);
                }
            } catch (RuntimeException e) {
                failure = e;
            }
        }

        /** Ends the call. A pooled thread may run the task later, when it no longer has the variables. */
        void leave() {
            caller = null;
        }

        @Override
        public void execute(Runnable task) {
            pending.set(task);
            if (!Thread.currentThread().equals(caller)) { // A decorator may clear the variables after the task.
                runDecorated();
            }
            runPending();
        }

        private void runDecorated() {
            try {
                decorated.run();
            } catch (RuntimeException e) {
                failure = e;
            }
            if (pending.get() != null && logLimiter.isFirst(LogEvent.CACHE_CONTEXT_LOST)) {
                LogEvent.CACHE_CONTEXT_LOST
                        .on(log)
                        .setCause(failure)
                        .log(
                                "A loader of cache '{}' runs on another thread, without the thread-local variables of its caller,"
                                        + " such as a tenant or the security context. Declare a TaskDecorator bean that copies them,"
                                        + " or set SyncCaches.Builder.loaderDecorator",
                                cache);
            }
        }

        private void runPending() {
            Runnable task = pending.getAndSet(null);
            if (task != null) {
                task.run();
            }
        }
    }
}
