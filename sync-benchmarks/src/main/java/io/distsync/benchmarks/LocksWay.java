package io.distsync.benchmarks;

import java.time.Duration;

/** The distributed lock implementations that the benchmarks compare. */
public enum LocksWay {
    SYNC_LOCKS("SyncLocks"),
    SYNC_LOCKS_PARKING("SyncLocks without yielding"),
    LOCK_COMMITS("the two commits alone"),
    REDISSON_LOCK("Redisson RLock"),
    REDISSON_FAIR_LOCK("Redisson RFairLock"),
    BY_HAND("SET NX, then a script");

    private final String label;

    LocksWay(String label) {
        this.label = label;
    }

    /** Returns the name used in reports. */
    String label() {
        return label;
    }

    /**
     * Opens a new client.
     *
     * @param uri the Redis server, as {@code redis://host:port}
     * @param lease the time after which a lock expires unless it is renewed
     */
    NamedLocks open(String uri, Duration lease) {
        return switch (this) {
            case SYNC_LOCKS -> new ServiceLocks(uri, lease, true);
            case SYNC_LOCKS_PARKING -> new ServiceLocks(uri, lease, false);
            case LOCK_COMMITS -> new LockCommits(uri, lease);
            case REDISSON_LOCK -> RedissonLocks.plain(uri, lease);
            case REDISSON_FAIR_LOCK -> RedissonLocks.fair(uri, lease);
            case BY_HAND -> new ScriptLocks(uri, lease);
        };
    }
}
