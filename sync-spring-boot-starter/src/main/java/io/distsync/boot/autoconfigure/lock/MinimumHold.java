package io.distsync.boot.autoconfigure.lock;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.lock.LockGrant;
import io.distsync.version.TopicName;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a lock busy for a minimum time, even after it is released or its node stops. Each new holder checks and writes
 * a marker entry with a time to live.
 *
 * <p>Each lock has a separate marker topic. After a restart, the store suspends expiry in a topic for the longest lease
 * that the topic has seen, so a shared topic would prolong short holds.
 */
final class MinimumHold {

    private static final String PREFIX = "held:";

    private static final String KEY = "at-least-for";

    /** The same idle expiry as for lock topics, because the number of lock names is unbounded. */
    private static final Duration IDLE_EXPIRY = Duration.ofMinutes(1);

    private final SyncService service;

    MinimumHold(SyncService service) {
        this.service = service;
    }

    /**
     * Starts the minimum hold of a newly acquired lock. If an earlier minimum hold is still active, releases the lock.
     *
     * @param time the minimum hold time, or zero to only check for an active hold
     * @return the grant, or empty if the lock was released
     */
    Optional<LockGrant> begin(LockGrant granted, Duration time) {
        boolean begun = false;
        try {
            begun = begin(granted.name(), time);
        } finally {
            if (!begun) {
                granted.close();
            }
        }
        return begun ? Optional.of(granted) : Optional.empty();
    }

    private boolean begin(String name, Duration time) {
        try (SyncMap<String> map = service.map(topic(name))) {
            return time.isZero()
                    ? map.get(KEY).isEmpty()
                    : map.commit(commit -> commit.expectAbsent(KEY).put(KEY, "", LeaseOptions.ttl(time)))
                            .isCommitted();
        }
    }

    /** Replaces the minimum hold, starting from the current time. The caller must hold the lock. */
    void renew(String name, Duration time) {
        try (SyncMap<String> map = service.map(topic(name))) {
            if (time.isZero()) {
                boolean unused = map.remove(KEY);
            } else {
                var unused = map.put(KEY, "", LeaseOptions.ttl(time));
            }
        }
    }

    static Topic<String> topic(String name) {
        return Topic.of(TopicName.of(PREFIX, name), String.class).withIdleExpiry(IDLE_EXPIRY);
    }
}
