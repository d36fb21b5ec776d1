package io.distsync.benchmarks;

import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.lettuce.core.RedisURI;
import java.time.Duration;

/** The distsync contender for locks: one service on a Redis backend. */
final class ServiceLocks implements NamedLocks {

    private static final String PREFIX = "lock:";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final RedisSyncBackend backend;
    private final SyncService service;
    private final SyncLocks locks;

    ServiceLocks(String uri, Duration lease, boolean yields) {
        backend = RedisSyncBackend.builder(RedisURI.create(uri)).build();
        service = SyncService.builder(backend).yieldBeforeParking(yields).build();
        locks = SyncLocks.builder(service)
                .prefix(PREFIX)
                .defaults(LockOptions.defaults().withLease(lease))
                .build();
    }

    @Override
    public Hold acquire(String name) {
        LockGrant grant = locks.tryLock(name, TIMEOUT).orElseThrow();
        return new Hold() {
            @Override
            public boolean isHeld() {
                return grant.isValid();
            }

            @Override
            public void release() {
                Checks.require("the lock is held until its release: " + name, grant.release() == Release.RELEASED);
            }
        };
    }

    /** Reads the lock's queue, which contains the holder and the waiters. */
    @Override
    public boolean isFree(String name) {
        return backend.read(PREFIX + name, Selection.first("", 1))
                .toCompletableFuture()
                .join()
                .entries()
                .isEmpty();
    }

    @Override
    public void close() {
        locks.close();
        service.close();
        backend.close();
    }
}
