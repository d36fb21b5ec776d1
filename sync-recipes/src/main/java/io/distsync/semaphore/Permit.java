package io.distsync.semaphore;

import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.queue.HoldHandle;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One or more permits that were acquired together. Permits are not bound to a thread: any thread may use and close this
 * object.
 */
public final class Permit implements AutoCloseable {

    private final HoldHandle handle;

    Permit(HoldHandle handle) {
        this.handle = handle;
    }

    /** Returns the name of the semaphore. */
    public String name() {
        return handle.name();
    }

    /**
     * Returns whether the permits are certainly still held, according to the monotonic clock of this process. The
     * result becomes {@code false} before the store can grant them again, and then stays {@code false}. This method
     * does not block.
     */
    public boolean isValid() {
        return handle.isValid();
    }

    /**
     * Returns how long the permits stay valid without another renewal, or zero if they are invalid. Renewal is
     * automatic.
     */
    public Duration remaining() {
        return handle.remaining();
    }

    /**
     * Registers a callback that runs once if the permits are lost, or immediately if they are already lost. A release
     * does not trigger the callback. The callback runs on a callback thread.
     */
    public void onLost(Consumer<LossReason> callback) {
        handle.onLost(callback);
    }

    /**
     * Releases the permits and waits up to five seconds for the store to confirm. This method never throws. A second
     * call releases nothing and returns the result of the first.
     */
    public Release release() {
        return handle.release();
    }

    /** Releases the permits without blocking. The future completes on a callback thread and never fails. */
    public CompletableFuture<Release> releaseAsync() {
        return handle.releaseAsync();
    }

    /** Calls {@link #release()}, and logs a warning if that reveals a loss. */
    @Override
    public void close() {
        handle.close();
    }

    @Override
    public String toString() {
        return "permit of semaphore '" + Text.printable(name()) + "'";
    }
}
