package io.distsync.boot.autoconfigure.lock;

import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.method.ThreadStack;
import io.distsync.lock.LockGrant;
import org.jspecify.annotations.Nullable;

/** Tracks the grants of the locked methods that each thread is executing. */
final class ThreadGrants {

    private final ThreadStack<LockGrant> grants = new ThreadStack<>();

    /** See {@link SyncLockedGrants#current}. */
    LockGrant current() {
        return grants.mine().stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the current thread is not in a @SyncLocked method"));
    }

    /** Re-enters the lock, or returns {@code null} if the current thread does not hold it. */
    @Nullable
    LockGrant reenter(String name) {
        return grants.mine().stream()
                .filter(grant -> grant.name().equals(name) && grant.isValid())
                .findFirst()
                .map(ThreadGrants::tryReenter)
                .orElse(null);
    }

    /** Re-enters the lock, or returns {@code null} if it was lost. */
    static @Nullable LockGrant tryReenter(LockGrant grant) {
        try {
            return grant.reenter();
        } catch (IllegalStateException lost) {
            return null;
        }
    }

    void push(LockGrant grant) {
        grants.push(grant);
    }

    void pop() {
        grants.pop();
    }
}
