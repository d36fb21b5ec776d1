package io.distsync.job;

import io.distsync.error.DeadlineExceededException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RecipeMap;
import io.distsync.job.JobClock.Reading;
import io.distsync.job.SlotWriter.Context;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the clock of the store for a {@link JobClock}, with a back-off after each failure. Only the driver's mailbox calls it. */
final class ClockCheck {

    private static final Logger log = LoggerFactory.getLogger(ClockCheck.class);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(10));

    private final Context context;
    private final Runnable onProgress;
    private boolean busy;
    private int retries;

    /** @param onProgress runs in the mailbox after each result, and at the end of each back-off */
    ClockCheck(Context context, Runnable onProgress) {
        this.context = context;
        this.onProgress = onProgress;
    }

    /** Returns whether a call or the back-off after it is in progress. */
    boolean isBusy() {
        return busy;
    }

    void start() {
        busy = true;
        compare(context, failure -> {
            if (failure != null) {
                report(failure);
            }
            end(context.clock().isSteady());
        });
    }

    /** Compares the clocks once. The mailbox then calls the action, with the failure if the store has not supplied its time. */
    static void compare(Context context, Consumer<@Nullable Throwable> action) {
        JobClock clock = context.clock();
        Reading sent = clock.read();
        CompletableFuture<Optional<Instant>> reply =
                CompletableFuture.completedFuture(RecipeMap.of(context.map())).thenCompose(RecipeMap::readStoreClock);
        Duration timeout = context.runtime().service().timeout();
        Scheduler.Cancellable deadline = context.timers()
                .schedule(
                        timeout,
                        () -> reply.completeExceptionally(
                                new DeadlineExceededException("no reply within " + Text.of(timeout))));
        var unused = reply.whenComplete((time, failure) -> {
            Reading received = clock.read();
            context.mailbox().post(() -> {
                deadline.cancel();
                if (failure == null) {
                    clock.compare(sent, time, received);
                }
                action.accept(failure);
            });
        });
    }

    private void report(Throwable failure) {
        String reason = Text.printable(String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure)));
        context.clock().onUnreadable(reason);
        if (LogEvent.shouldLogOccurrence(retries + 1)) {
            LogEvent.JOBS_CLOCK_UNREADABLE
                    .on(log)
                    .log("This node starts no jobs until it can read the clock of the store: {}", reason);
        }
    }

    private void end(boolean confirmed) {
        if (confirmed) {
            retries = 0;
            resume();
        } else {
            context.timers().schedule(BACKOFF.delay(retries++), this::resume);
            onProgress.run();
        }
    }

    private void resume() {
        busy = false;
        onProgress.run();
    }
}
