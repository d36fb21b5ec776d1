package io.distsync.registry;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.time.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks one instance periodically and reports each change of its health. */
final class HealthChecker implements AutoCloseable {

    /*
     * Threads. The check runs on a callback thread. Its result arrives on any thread, unless the scheduler times it out
     * first. The next check is scheduled only after the result has arrived and the call has returned, so "health" and
     * "failing" have one writer at a time. The monitor guards the timer.
     */

    private static final Logger log = LoggerFactory.getLogger(HealthChecker.class);

    private final HealthCheck check;
    private final HealthCheckOptions options;
    private final Supplier<ServiceInstance> instance;
    private final Consumer<Boolean> onHealthChange;
    private final Scheduler scheduler;
    private final Callbacks callbacks;
    private Health health;
    private boolean failing;
    private Scheduler.@Nullable Cancellable timer;
    private boolean closed;

    HealthChecker(
            HealthCheck check,
            HealthCheckOptions options,
            Supplier<ServiceInstance> instance,
            Consumer<Boolean> onHealthChange,
            RecipeRuntime runtime) {
        this.check = check;
        this.options = options;
        this.instance = instance;
        this.onHealthChange = onHealthChange;
        this.scheduler = runtime.scheduler();
        this.callbacks = runtime.callbacks();
        this.health = Health.unknown(options);
    }

    /** Starts a check, which schedules the next check when it ends. */
    void start() {
        CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
        CompletableFuture<@Nullable Void> returned = new CompletableFuture<>();
        Scheduler.Cancellable timeoutTimer;
        synchronized (this) {
            if (closed) {
                return;
            }
            timeoutTimer = scheduler.schedule(
                    () -> result.completeExceptionally(
                            new TimeoutException("no response within " + Text.of(options.timeout()))),
                    options.timeout());
            timer = timeoutTimer;
        }
        callbacks.execute(() -> call(result, returned));
        CompletableFuture<Void> recorded = result.handle((none, failure) -> {
            timeoutTimer.cancel();
            recordResult(failure);
            return null;
        });
        var unused = CompletableFuture.allOf(recorded, returned).thenRun(this::scheduleNext);
    }

    private void call(CompletableFuture<@Nullable Void> result, CompletableFuture<@Nullable Void> returned) {
        try {
            var unused = check.check(instance.get(), options.timeout()).whenComplete((any, failure) -> {
                if (failure == null) {
                    result.complete(null);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        } catch (Exception e) {
            result.completeExceptionally(e);
        } finally {
            returned.complete(null);
        }
    }

    private void recordResult(@Nullable Throwable failure) {
        Health before = health;
        health = before.after(failure == null, options);
        if (failure != null) {
            (failing ? log.atDebug() : LogEvent.REGISTRY_CHECK_FAILED.on(log))
                    .setCause(failure)
                    .log(
                            "Instance '{}' failed a health check",
                            Text.printable(instance.get().id()));
        }
        failing = failure != null;
        if (health.up() != before.up()) {
            onHealthChange.accept(health.up());
        }
    }

    private synchronized void scheduleNext() {
        if (!closed) {
            timer = scheduler.schedule(this::start, options.interval());
        }
    }

    /** Stops scheduling checks. A running check may still report its result. */
    @Override
    public synchronized void close() {
        closed = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
