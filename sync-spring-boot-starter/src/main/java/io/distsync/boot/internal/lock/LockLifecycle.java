package io.distsync.boot.internal.lock;

import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.internal.method.RunningWork;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.lock.LockGrant;
import java.util.concurrent.CompletableFuture;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Delays the shutdown until locked work has ended, so that it does not outlive its beans. Spring waits only for work on
 * its own thread pools. This bean has their phase, so both waits share one timeout.
 */
public final class LockLifecycle extends AbstractLifecycle {

    private final RunningWork work = new RunningWork();

    public LockLifecycle() {
        super(ExecutorConfigurationSupport.DEFAULT_PHASE);
    }

    /** Delays the shutdown until the future completes. The future must not fail. */
    void awaitAtShutdown(CompletableFuture<?> ended) {
        work.add(ended);
    }

    /** Records that a call has returned a stage, so the shutdown waits for it even on the caller's thread. */
    void detach(CompletableFuture<?> ended) {
        work.detach(ended);
    }

    /** Delays the shutdown until the caller completes the result. A lost grant also does, as it may be abandoned. */
    CompletableFuture<Void> awaitAtShutdown(LockGrant grant) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        grant.onLost(reason -> ended.complete(null));
        work.add(ended);
        return ended;
    }

    @Override
    public void stop(Runnable callback) {
        stop();
        work.forgetOwn();
        ShutdownDeadline.whenOver(work.whenEnded(), () -> true, callback);
    }

    /** Returns {@code false}, because the work may need an executor that is paused. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
