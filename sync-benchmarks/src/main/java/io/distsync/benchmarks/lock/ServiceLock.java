package io.distsync.benchmarks.lock;

import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;

/** The distsync contender. */
public record ServiceLock(SyncBackend backend, SyncLocks locks, String name) implements SharedLock {

    private static final String PREFIX = "lock:";

    /** Starts a node on the backend. */
    public static ServiceLock on(Fixture fixture, SyncBackend backend) {
        return new ServiceLock(
                backend,
                fixture.own(SyncLocks.builder(fixture.service(backend))
                        .prefix(PREFIX)
                        .build()),
                NAME);
    }

    @Override
    public void runLocked(Runnable action) {
        LockGrant grant = locks.tryLock(name, Checks.TIMEOUT).orElseThrow();
        action.run();
        Checks.require("the lock is held until its release", grant.release() == Release.RELEASED);
    }

    @Override
    public boolean isFree() {
        return backend.read(PREFIX + name, Selection.first("", 1))
                .toCompletableFuture()
                .join()
                .entries()
                .isEmpty();
    }
}
