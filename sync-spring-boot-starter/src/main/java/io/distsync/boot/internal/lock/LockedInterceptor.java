package io.distsync.boot.internal.lock;

import io.distsync.boot.OnBusy;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.boot.internal.method.CallerTransaction;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.queue.HoldHandle;
import io.distsync.internal.recipe.queue.KeptLocks;
import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.LockOptions;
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
public final class LockedInterceptor implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(LockedInterceptor.class);

    private final LockedMethods methods;
    private final ThreadGrants grants;
    private final SyncLocks locks;
    private final MinimumHold minimumHold;
    private final LockLifecycle lifecycle;

    public LockedInterceptor(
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
        Object target = BeanMethods.beanOf(call);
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
    public @Nullable Object invokeBody(MethodInvocation body) throws Throwable {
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

    /** Acquires or reenters the lock. Returns {@code null} if the lock is busy and the call should be skipped. */
    private @Nullable LockGrant acquire(LockedMethod method, String name) {
        LockScope holder = grants.call(name);
        if (holder != null && !holder.awaitTurn(method.waitFor())) {
            return skipOrFail(
                    method,
                    name,
                    "is still used by an asynchronous call of this thread after " + Text.of(method.waitFor()));
        }
        LockOptions options = Objects.requireNonNullElseGet(method.lease(), locks::defaults);
        Optional<LockGrant> granted = Optional.ofNullable(holder)
                .map(LockScope::reenter)
                .or(() -> locks.tryLock(name, method.waitFor(), options.releasedAtOnce()));
        if (granted.isEmpty()) {
            return skipOrFail(
                    method,
                    name,
                    "was not acquired within " + Text.of(method.waitFor())
                            + KeptLocks.describeReleased()
                                    .map(kept -> ", while the caller's transaction keeps " + kept)
                                    .orElse(""));
        }
        Duration atLeast = method.atLeastFor();
        if (atLeast.isZero() || holder != null) {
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
        LockScope holder = grants.call(grant.name());
        if (holder != null) {
            holder.giveTurn(scope, ended);
        }
        CompletableFuture<Void> transaction = CallerTransaction.whenEnded(call);
        if (!transaction.isDone()) {
            grant.keepForTransaction();
            lifecycle.awaitAtShutdown(transaction);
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
