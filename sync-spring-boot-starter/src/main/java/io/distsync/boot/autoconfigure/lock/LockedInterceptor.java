package io.distsync.boot.autoconfigure.lock;

import io.distsync.boot.OnBusy;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.boot.internal.method.CallerTransaction;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.queue.HoldHandle;
import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls a method while holding its lock. */
final class LockedInterceptor implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(LockedInterceptor.class);

    private final LockedMethods methods;
    private final ThreadGrants grants;
    private final SyncLocks locks;
    private final MinimumHold minimumHold;
    private final LockLifecycle lifecycle;

    LockedInterceptor(
            LockedMethods methods,
            ThreadGrants grants,
            SyncLocks locks,
            MinimumHold minimumHold,
            LockLifecycle lifecycle) {
        this.methods = methods;
        this.grants = grants;
        this.locks = locks;
        this.minimumHold = minimumHold;
        this.lifecycle = lifecycle;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The future is returned to the caller.
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object target = Objects.requireNonNull(call.getThis());
        LockedMethod method = methods.of(call.getMethod(), BeanMethods.classOf(target));
        String name = methods.name(method, call.getMethod(), call.getArguments(), target);
        LockGrant grant;
        try {
            grant = acquire(method, name);
        } catch (SyncException e) {
            if (method.method().returnsStage()) {
                return CompletableFuture.failedFuture(e);
            }
            throw e;
        }
        return grant == null ? method.method().nothing() : run(call, method, grant);
    }

    /** The inner advice of a locked method, which runs inside the method's own transaction. */
    @Nullable
    Object invokeBody(MethodInvocation body) throws Throwable {
        grants.innermost().ifPresent(LockedInterceptor::rollBackIfLost);
        return body.proceed();
    }

    private static void rollBackIfLost(LockGrant grant) {
        CallerTransaction.checkBeforeCommit(() -> {
            // A grant that was released in time is invalid too, and repeats the result of that release.
            if (!grant.isValid() && grant.release() == Release.ALREADY_LOST) {
                throw new NotAppliedException("lock '" + Text.printable(grant.name())
                        + "' was lost before the commit, so the transaction was rolled back");
            }
        });
    }

    /** Returns the innermost call or transaction of the current thread that holds the lock. */
    private @Nullable LockScope holder(String name) {
        LockScope call = grants.call(name);
        return call != null ? call : grants.transaction(name);
    }

    /** Acquires or reenters the lock. Returns {@code null} if the lock is busy and the call should be skipped. */
    private @Nullable LockGrant acquire(LockedMethod method, String name) {
        LockScope holder = holder(name);
        if (holder != null && !holder.awaitTurn(method.waitFor())) {
            return skipOrFail(
                    method,
                    name,
                    "is still used by an asynchronous call of this thread after " + Text.of(method.waitFor()));
        }
        Optional<LockGrant> granted = Optional.ofNullable(holder)
                .map(LockScope::reenter)
                .or(() -> method.lease() == null
                        ? locks.tryLock(name, method.waitFor())
                        : locks.tryLock(name, method.waitFor(), method.lease()));
        if (granted.isEmpty()) {
            return skipOrFail(method, name, "was not acquired within " + Text.of(method.waitFor()));
        }
        Duration atLeast = method.atLeastFor();
        if (atLeast.isZero() || grants.call(name) != null) {
            return granted.get();
        }
        return minimumHold
                .begin(granted.get(), atLeast)
                .orElseGet(() -> skipOrFail(method, name, "is busy until its minimum hold time (atLeastFor) elapses"));
    }

    private static @Nullable LockGrant skipOrFail(LockedMethod method, String name, String reason) {
        String place = method.method().place();
        String lock = "lock '" + Text.printable(name) + "' " + reason;
        if (method.onBusy() == OnBusy.SKIP) {
            log.debug("Skipped {}: {}", place, lock);
            return null;
        }
        throw new LockNotAcquiredException(lock + "; " + place + " was not called");
    }

    private @Nullable Object run(MethodInvocation call, LockedMethod method, LockGrant grant) throws Throwable {
        LockScope scope = new LockScope(grant);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        LockScope holder = holder(grant.name());
        if (holder == null) {
            holder = holdForTransaction(call, method, scope);
        }
        if (holder != null) {
            holder.giveTurn(scope, ended);
        }
        lifecycle.awaitAtShutdown(ended);
        boolean releaseDeferred = false;
        grants.push(scope);
        try {
            Object result = call.proceed();
            if (result instanceof CompletionStage<?> stage) {
                Object released = releaseOnCompletion(stage, method, grant, ended);
                releaseDeferred = true;
                lifecycle.detach(ended);
                return released;
            }
            return result;
        } finally {
            grants.pop();
            if (!releaseDeferred) {
                warnIfLost(grant.release(), grant, method.method().place());
                ended.complete(null);
            }
        }
    }

    /** Holds the lock until the caller's transaction ends. Returns {@code null} if the call joins none. */
    private @Nullable LockScope holdForTransaction(MethodInvocation call, LockedMethod method, LockScope first) {
        CompletableFuture<Void> ended = CallerTransaction.whenEnded(call);
        LockGrant kept = ended.isDone() ? null : first.reenter();
        if (kept == null) {
            return null;
        }
        rollBackIfLost(kept);
        LockScope transaction = new LockScope(kept);
        String running = "the transaction around " + method.method().place();
        lifecycle.awaitAtShutdown(
                grants.addTransaction(transaction, ended).thenRun(() -> warnIfLost(kept.release(), kept, running)));
        return transaction;
    }

    /**
     * Releases the lock when the stage completes. The returned future receives the stage's result after the release.
     */
    private static CompletableFuture<@Nullable Object> releaseOnCompletion(
            CompletionStage<?> stage, LockedMethod method, LockGrant grant, CompletableFuture<Void> ended) {
        CompletableFuture<@Nullable Object> released = new CompletableFuture<>();
        var unused = stage.whenComplete((value, failure) -> {
            var unusedToo = grant.releaseAsync().thenAccept(release -> {
                warnIfLost(release, grant, method.method().place());
                ended.complete(null);
                if (failure == null) {
                    released.complete(value);
                } else {
                    released.completeExceptionally(failure);
                }
            });
        });
        return released;
    }

    /** @param running a description of the code that ran under the lock */
    private static void warnIfLost(Release release, LockGrant grant, String running) {
        if (release == Release.ALREADY_LOST) {
            HoldHandle.logLoss(log, "lock '" + Text.printable(grant.name()) + "'", running);
        }
    }
}
