package io.distsync.internal.recipe.queue;

import io.distsync.internal.concurrent.HelpingWaiter;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One reference to a hold, which can be released once. Lock grants and permits delegate to this class. */
public final class HoldHandle {

    private static final Logger log = LoggerFactory.getLogger(HoldHandle.class);

    private final Hold hold;
    private final AtomicReference<@Nullable CompletableFuture<Release>> released = new AtomicReference<>();

    HoldHandle(Hold hold) {
        this.hold = hold;
    }

    /** Lets the calling thread read the writes of earlier holders from local copies, until the hold ends. Returns this handle. */
    public HoldHandle bindToCaller() {
        hold.bindToCaller();
        return this;
    }

    public String name() {
        return hold.queue().name();
    }

    public FencingToken token() {
        return hold.token();
    }

    /** Returns the token under the name of its topic, which no other source of tokens has. */
    public Fence fence() {
        return Fence.of(hold.queue().map().topic().name(), token());
    }

    public boolean isValid() {
        return released.get() == null && hold.isValid();
    }

    public Duration remaining() {
        return released.get() == null ? hold.remaining() : Duration.ZERO;
    }

    /**
     * Sets a new maximum hold, counted from this call.
     *
     * @throws IllegalStateException if this handle is no longer valid
     */
    public void limitHold(Duration maximumHold) {
        HoldOptions.checkMaximumHold(maximumHold);
        if (!isValid() || !hold.limit(maximumHold)) {
            throw notHeld();
        }
    }

    public void onLost(Consumer<LossReason> callback) {
        hold.onLost(callback);
    }

    /**
     * Returns another handle of the same hold.
     *
     * @throws IllegalStateException if this handle is no longer valid
     */
    public HoldHandle reenter() {
        if (!isValid() || !hold.retain()) {
            throw notHeld();
        }
        return new HoldHandle(hold);
    }

    /** Releases this handle and waits up to five seconds for the result. */
    public Release release() {
        try (HelpingWaiter caller = hold.queue().blockingCaller()) {
            CompletableFuture<Release> outcome = releaseOnce(caller);
            return CloseAwaiter.await(outcome, CloseAwaiter.STORE_TIMEOUT, caller::await)
                    ? outcome.join()
                    : Release.RELEASED;
        }
    }

    /** Releases this handle for a caller that does not look at the result, and therefore logs a loss. */
    public void close() {
        boolean first = released.get() == null;
        if (release() == Release.ALREADY_LOST && first && hold.claimLossReport()) {
            logLoss(log, hold.queue().toString(), "its holder");
        }
    }

    /**
     * Logs that code has run to its end without its lock or permit.
     *
     * @param held the kind and the name, as in "lock 'a'"
     */
    public static void logLoss(Logger log, String held, String running) {
        logLoss(log, held, running, "Check isValid() in long work, and protect its writes with a fence");
    }

    /** Logs a loss with the remedy that fits the holder. */
    public static void logLoss(Logger log, String held, String running, String remedy) {
        LogEvent.LOCK_LOST_IN_CALL
                .on(log)
                .log(
                        "{} was lost while {} was running, so another holder may have run at the same time. {}",
                        Character.toUpperCase(held.charAt(0)) + held.substring(1),
                        running,
                        remedy);
    }

    Hold hold() {
        return hold;
    }

    /** Releases this handle without blocking. The future completes on a callback thread. */
    public CompletableFuture<Release> releaseAsync() {
        return releaseOnce(null)
                .thenApplyAsync(outcome -> outcome, hold.queue().runtime().callbacks());
    }

    private CompletableFuture<Release> releaseOnce(@Nullable Executor caller) {
        CompletableFuture<Release> outcome = new CompletableFuture<>();
        CompletableFuture<Release> earlier = released.compareAndExchange(null, outcome);
        if (earlier != null) {
            return earlier;
        }
        var unused = hold.release(caller).thenAccept(outcome::complete);
        return outcome;
    }

    private IllegalStateException notHeld() {
        return new IllegalStateException(hold.queue() + " is not held any more");
    }

    @Override
    public String toString() {
        return "grant of " + hold.queue() + ", token " + token();
    }
}
