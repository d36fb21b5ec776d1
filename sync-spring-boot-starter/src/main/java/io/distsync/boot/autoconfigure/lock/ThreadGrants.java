package io.distsync.boot.autoconfigure.lock;

import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.method.ThreadStack;
import io.distsync.lock.LockGrant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Tracks the locks that each thread holds through its locked methods and its transactions. */
final class ThreadGrants {

    private final ThreadStack<LockScope> calls = new ThreadStack<>();
    private final Map<Key, LockScope> transactions = new ConcurrentHashMap<>();

    private record Key(Thread thread, String lock) {}

    /** See {@link SyncLockedGrants#current}. */
    LockGrant current() {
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

    /** Returns the transaction of the current thread that holds the lock. It may be suspended. */
    @Nullable
    LockScope transaction(String name) {
        LockScope scope = transactions.get(new Key(Thread.currentThread(), name));
        return scope != null && scope.grant().isValid() ? scope : null;
    }

    /** Adds a transaction of the current thread. The result completes after it has ended and was removed. */
    CompletableFuture<Void> addTransaction(LockScope scope, CompletableFuture<Void> ended) {
        Key key = new Key(Thread.currentThread(), scope.grant().name());
        transactions.put(key, scope);
        return ended.thenRun(() -> transactions.remove(key, scope));
    }

    void push(LockScope call) {
        calls.push(call);
    }

    void pop() {
        calls.pop();
    }
}
