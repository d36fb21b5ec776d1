package io.distsync.boot.internal.lock;

import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.internal.method.ThreadStack;
import io.distsync.lock.LockGrant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the locks that each thread holds through its locked methods. */
public final class ThreadGrants {

    private final ThreadStack<LockScope> calls = new ThreadStack<>();

    /** See {@link SyncLockedGrants#current}. */
    public LockGrant current() {
        return innermost()
                .orElseThrow(() -> new IllegalStateException("the current thread is not in a @SyncLocked method"));
    }

    Optional<LockGrant> innermost() {
        return calls.mine().stream().findFirst().map(LockScope::grant);
    }

    /** Returns the innermost call of the current thread that holds the lock. */
    @Nullable
    LockScope call(String name) {
        return calls.mine().stream()
                .filter(call -> call.grant().name().equals(name) && call.grant().isValid())
                .findFirst()
                .orElse(null);
    }

    void push(LockScope call) {
        calls.push(call);
    }

    void pop() {
        calls.pop();
    }
}
