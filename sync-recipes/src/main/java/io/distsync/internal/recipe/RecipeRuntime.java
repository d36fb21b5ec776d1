package io.distsync.internal.recipe;

import io.distsync.SyncService;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock, scheduler, callback threads and lease keeper of one recipe. Threads start with their first task. Recipes
 * do not share a runtime, and the scheduler never runs application code, so a blocked callback delays no renewal.
 * Thread-safe.
 *
 * <p><b>The rule for closing.</b> A {@code close()} method first prevents further callbacks. It then waits for the
 * running callbacks, at most for the {@linkplain SyncService#shutdownGrace() shutdown grace}. It never waits for the
 * callback that calls it. An interrupt does not end the wait, and the interrupt flag stays set. {@link CallbackGate}
 * implements the first step, and {@link #awaitCallbacks} the wait.
 *
 * @param service the service, which the application closes after the recipe
 * @param prefix the prefix of the recipe's topic names
 * @param scheduler runs timers, which must neither block nor call the application
 * @param callbacks runs the tasks that block or call the application
 * @param onSlowCallback logs that a callback has outlasted the given shutdown grace
 */
public record RecipeRuntime(
        SyncService service,
        String prefix,
        TimeSource time,
        Scheduler scheduler,
        Callbacks callbacks,
        LeaseKeeper keeper,
        GrantScopes holders,
        Consumer<Duration> onSlowCallback)
        implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RecipeRuntime.class);

    /** Returns a builder whose threads are named {@code distsync-NAME} and {@code distsync-NAME-callback}. */
    public static Builder builder(SyncService service, String name) {
        return new Builder(Objects.requireNonNull(service, "service"), "distsync-" + name);
    }

    /** Returns a grant whose sections read the writes of earlier holders. */
    public GrantScopes.Grant newGrant() {
        return holders.newGrant(service.timeout());
    }

    /** Waits at most the shutdown grace for the end of running callbacks, and logs a warning if they outlast it. */
    public void awaitCallbacks(CompletableFuture<?> returned) {
        awaitCallbacks(returned, () -> true);
    }

    /** Waits like {@link #awaitCallbacks(CompletableFuture)} for a future that also needs the store. */
    public void awaitCallbacks(CompletableFuture<?> returned, BooleanSupplier working) {
        Duration grace = service.shutdownGrace();
        if (!CloseAwaiter.awaitHandOver(returned, grace, working) && working.getAsBoolean()) {
            onSlowCallback.accept(grace);
        }
    }

    /**
     * Waits for running callbacks and for the write that then hands their work over to another node. The limit is the
     * shutdown grace, but at least {@link CloseAwaiter#STORE_TIMEOUT}, so that a short grace does not prevent the write.
     *
     * @param working whether a callback is still running
     */
    public void awaitHandOver(CompletableFuture<?> handedOver, BooleanSupplier working) {
        Duration grace = service.shutdownGrace();
        CloseAwaiter.awaitHandOver(
                handedOver,
                grace.compareTo(CloseAwaiter.STORE_TIMEOUT) > 0 ? grace : CloseAwaiter.STORE_TIMEOUT,
                working);
    }

    /** Stops the renewals, the timers and the idle threads. Does not wait, and leaves a given scheduler open. */
    @Override
    public void close() {
        keeper.close();
        scheduler.close();
        callbacks.close();
    }

    private static void logSlowCallback(String name, Duration grace) {
        LogEvent.CALLBACK_OUTLASTED_CLOSE
                .on(log)
                .log("A listener of {} was still running {} after it was closed", name, grace);
    }

    /** The settings that all recipes share. The public builder of a recipe delegates to this builder. */
    public static final class Builder {

        private final SyncService service;
        private final String threadName;
        private String prefix = "";
        private TimeSource time = TimeSource.system();
        private @Nullable Scheduler scheduler;
        private Supplier<ExecutorService> callbackPool;
        private Consumer<Duration> onSlowCallback;

        private Builder(SyncService service, String threadName) {
            this.service = service;
            this.threadName = threadName;
            callbackPool = () -> Callbacks.growingPool(threadName + "-callback");
            onSlowCallback = grace -> logSlowCallback(threadName, grace);
        }

        /** Sets the prefix of the topic names. The default is empty. */
        public Builder prefix(String value) {
            prefix = Objects.requireNonNull(value, "prefix");
            return this;
        }

        /** Sets the clock. The default is the system clock. */
        public Builder time(TimeSource value) {
            time = Objects.requireNonNull(value, "time");
            return this;
        }

        /** Sets a scheduler that the caller closes. The default is a dedicated thread. */
        public Builder scheduler(Scheduler value) {
            scheduler = Objects.requireNonNull(value, "scheduler");
            return this;
        }

        /** Sets the source of the pool that provides the callback threads. The runtime shuts the pool down. */
        public Builder callbackPool(Supplier<ExecutorService> value) {
            callbackPool = value;
            return this;
        }

        /** Replaces the warning about a callback that outlasts the shutdown grace. The action receives the grace. */
        public Builder onSlowCallback(Consumer<Duration> value) {
            onSlowCallback = value;
            return this;
        }

        /** Creates the runtime. Starts no thread. */
        public RecipeRuntime build() {
            Scheduler timers = Scheduler.givenOrThreaded(scheduler, threadName);
            Callbacks callbacks = new Callbacks(callbackPool.get(), timers);
            return new RecipeRuntime(
                    service,
                    prefix,
                    time,
                    timers,
                    callbacks,
                    new LeaseKeeper(time, timers),
                    GrantScopes.of(service.backend()),
                    onSlowCallback);
        }
    }
}
