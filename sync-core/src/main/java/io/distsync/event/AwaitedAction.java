package io.distsync.event;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.lease.FencingToken;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for an asynchronous effect on the owner's thread, so that it has the order and the retries of a blocking one. */
record AwaitedAction<E>(EventHandler.AsyncAction<E> action, Duration limit, Scheduler timer)
        implements EventHandler.Action<E> {

    private static final Logger log = LoggerFactory.getLogger(AwaitedAction.class);

    AwaitedAction {
        Objects.requireNonNull(action, "action");
    }

    @Override
    public void handle(RecordedEvent<E> event, FencingToken token) throws Exception {
        CompletableFuture<?> effect = Objects.requireNonNull(
                        action.handle(event, token), "the handler returned null instead of a future")
                .toCompletableFuture();
        CompletableFuture<?> limited = effect.copy();
        Scheduler.Cancellable timeout = timer.schedule(
                () -> limited.completeExceptionally(
                        new TimeoutException("the stage of the handler has not completed within " + Text.of(limit)
                                + "; if that is normal, give the handler a longer stall time")),
                limit);
        try {
            limited.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            timeout.cancel();
            if (!effect.isDone()) {
                effect.cancel(true);
            }
        }
    }

    /** Reports a handler whose definition does not say whether its action blocks. */
    static void warnOfIgnoredResult(String handler) {
        LogEvent.PROJECTION_RESULT_IGNORED
                .on(log)
                .log(
                        "Event handler '{}' loses events if its action returns a future or a Mono. Define it with asyncHandler or blockingHandler",
                        Text.quote(handler));
    }
}
