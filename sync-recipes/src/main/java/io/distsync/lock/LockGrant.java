package io.distsync.lock;

import io.distsync.internal.recipe.queue.HoldHandle;
import io.distsync.internal.recipe.queue.KeptLocks;
import io.distsync.lease.Fence;
import io.distsync.lease.FencedHolder;
import io.distsync.lease.FencingToken;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An acquired lock. A grant is not bound to a thread: any thread may use and close it.
 *
 * <p>While {@link #isValid()} returns {@code true}, the store grants no conflicting request, provided that the store
 * loses no data and its clock does not jump. This guarantee does not cover effects outside this process. The protected
 * resource must check the {@linkplain #token() fencing token}.
 */
public final class LockGrant implements FencedHolder, AutoCloseable {

    final HoldHandle handle;

    LockGrant(HoldHandle handle) {
        this.handle = handle;
    }

    /** Returns the name of the lock. */
    public String name() {
        return handle.name();
    }

    /**
     * Returns the fencing token, which is greater than the token of every earlier holder. Grants from {@link
     * #reenter()} share one token.
     */
    @Override
    public FencingToken token() {
        return handle.token();
    }

    /** Returns the token under a name that belongs to this lock, for example to fence an append to an event store. */
    @Override
    public Fence fence() {
        return handle.fence();
    }

    /**
     * Returns whether the lock is certainly still held, according to the monotonic clock of this process. The result
     * becomes {@code false} before the store can grant the lock again, and then stays {@code false}. This method does
     * not block.
     */
    @Override
    public boolean isValid() {
        return handle.isValid();
    }

    /**
     * Returns how long the grant stays valid without another renewal, or zero if it is invalid. Renewal is automatic.
     */
    public Duration remaining() {
        return handle.remaining();
    }

    /**
     * Registers a callback that runs once if the lock is lost, or immediately if it is already lost. A release does not
     * trigger the callback. Each callback runs on a callback thread, so a slow callback delays no other.
     */
    public void onLost(Consumer<LossReason> callback) {
        handle.onLost(callback);
    }

    /**
     * Sets a new maximum hold, counted from this call. It replaces the value of {@link LockOptions#withMaximumHold} and
     * also applies to all grants from {@link #reenter()}. This method does not block.
     *
     * @throws IllegalArgumentException if the duration is not positive or is longer than a year
     * @throws IllegalStateException if this grant is no longer valid
     */
    public void limitHold(Duration maximum) {
        handle.limitHold(maximum);
    }

    /**
     * Returns another grant of the same lock with the same token, for a callee that closes its own grant. The lock is
     * released when the last grant is closed.
     *
     * @throws IllegalStateException if this grant is no longer valid
     */
    public LockGrant reenter() {
        return new LockGrant(handle.reenter());
    }

    /**
     * Keeps an exclusive lock until the transaction of the calling thread ends, even if the grant is closed earlier. A read-write
     * transaction rolls back if the lock is known to be lost when it commits. The thread can acquire the lock again once it has closed
     * the grant, and a maximum hold ends with the grant. This method does nothing without a transaction of the Spring Boot starter.
     *
     * <p>The lock ends after the {@code afterCommit} callbacks, and before all {@code AFTER_COMMIT} event listeners. A
     * thread that acquires the kept lock again receives the same token. It can also do so in a {@code REQUIRES_NEW}
     * method, although that method does not see the rows of the outer transaction.
     */
    public void keepForTransaction() {
        KeptLocks.keep(handle);
    }

    /**
     * Releases the grant and waits up to five seconds for the store to confirm. Returns immediately if the lock is
     * handed off to a waiter on this node, or if a reentered grant or a transaction still has the lock. This method never throws. A second
     * call returns the result of the first.
     */
    public Release release() {
        return handle.release();
    }

    /** Releases the grant without blocking. The future completes on a callback thread and never fails. */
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
        return handle.toString();
    }
}
