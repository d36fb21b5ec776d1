package io.distsync.boot.autoconfigure.lock;

import io.distsync.boot.OnBusy;
import io.distsync.error.SyncException;
import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import io.distsync.log.LogEvent;
import io.distsync.log.Text;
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
import org.springframework.aop.support.AopUtils;

/** Calls a method while holding its lock. */
final class LockedInterceptor implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(LockedInterceptor.class);

    private final LockedMethods methods;
    private final ThreadGrants grants;
    private final SyncLocks locks;
    private final MinimumHold minimumHold;
    private final @Nullable CallerTransactions transactions;

    /** @param transactions {@code null} if Spring's transaction support is absent */
    LockedInterceptor(
            LockedMethods methods,
            ThreadGrants grants,
            SyncLocks locks,
            MinimumHold minimumHold,
            @Nullable CallerTransactions transactions) {
        this.methods = methods;
        this.grants = grants;
        this.locks = locks;
        this.minimumHold = minimumHold;
        this.transactions = transactions;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The future is returned to the caller.
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object target = Objects.requireNonNull(call.getThis());
        Class<?> beanType = AopUtils.getTargetClass(target);
        LockedMethod method = methods.of(call.getMethod(), beanType);
        String name = methods.name(method, call.getMethod(), call.getArguments(), target);
        LockGrant grant = grants.reenter(name);
        if (grant == null) {
            try {
                grant = acquire(method, name);
                if (grant == null) {
                    return method.method().nothing();
                }
            } catch (SyncException e) {
                if (method.method().returnsStage()) {
                    return CompletableFuture.failedFuture(e);
                }
                throw e;
            }
            if (transactions != null) {
                transactions.holdUntilCompletion(
                        grant, call.getMethod(), beanType, method.method().place());
            }
        }
        return run(call, method, grant);
    }

    /** Acquires the lock. Returns {@code null} if the lock is busy and the call should be skipped. */
    private @Nullable LockGrant acquire(LockedMethod method, String name) {
        Optional<LockGrant> granted = transactions == null ? Optional.empty() : transactions.reenter(name);
        if (granted.isEmpty()) {
            granted = method.lease() == null
                    ? locks.tryLock(name, method.waitFor())
                    : locks.tryLock(name, method.waitFor(), method.lease());
        }
        if (granted.isEmpty()) {
            return skipOrFail(method, name, "was not acquired within " + Text.of(method.waitFor()));
        }
        Duration atLeast = method.atLeastFor();
        if (atLeast.isZero()) {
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
        boolean releaseDeferred = false;
        grants.push(grant);
        try {
            Object result = call.proceed();
            if (result instanceof CompletionStage<?> stage) {
                Object released = releaseOnCompletion(stage, method, grant);
                releaseDeferred = true;
                return released;
            }
            return result;
        } finally {
            grants.pop();
            if (!releaseDeferred) {
                warnIfLost(grant.release(), method, grant);
            }
        }
    }

    /**
     * Releases the lock when the stage completes. The returned future receives the stage's result after the release.
     */
    private static CompletableFuture<@Nullable Object> releaseOnCompletion(
            CompletionStage<?> stage, LockedMethod method, LockGrant grant) {
        CompletableFuture<@Nullable Object> released = new CompletableFuture<>();
        var unused = stage.whenComplete((value, failure) -> {
            var unusedToo = grant.releaseAsync().thenAccept(release -> {
                warnIfLost(release, method, grant);
                if (failure == null) {
                    released.complete(value);
                } else {
                    released.completeExceptionally(failure);
                }
            });
        });
        return released;
    }

    private static void warnIfLost(Release release, LockedMethod method, LockGrant grant) {
        warnIfLost(release, grant, method.method().place());
    }

    /** @param running a description of the code that ran under the lock */
    static void warnIfLost(Release release, LockGrant grant, String running) {
        if (release == Release.ALREADY_LOST) {
            LogEvent.LOCK_LOST_IN_CALL.on(log).log("Lock '{}' was lost while {} was running", grant.name(), running);
        }
    }
}
