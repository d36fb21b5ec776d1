package io.distsync.internal.queue;

import io.distsync.internal.concurrent.HelpingWaiter;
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

/** One reference to a hold, which can be released once. Lock grants and permits delegate to this class. */
public final class HoldHandle {

    private final Hold hold;
    private final AtomicReference<@Nullable CompletableFuture<Release>> released = new AtomicReference<>();

    HoldHandle(Hold hold) {
        this.hold = hold;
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
