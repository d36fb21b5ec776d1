package io.distsync.sample;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import org.springframework.stereotype.Component;

/** Writes the state that the demo lock guards, using the fencing token of the current or an earlier holder. */
@Component
final class GuardedUpdater {

    private static final Topic<Guarded> TOPIC = Topic.of(Guarded.class);
    private static final String LOCK = LockDemo.LOCK;

    /** Exceeds the time for which the page holds the lock, so that a write can wait for the release. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(12);

    private final SyncLocks locks;
    private final SyncService sync;
    private final String node;

    GuardedUpdater(SyncLocks locks, SyncService sync, SampleProperties properties) {
        this.locks = locks;
        this.sync = sync;
        this.node = properties.node();
    }

    /** Acquires and releases the lock, and returns the token. This simulates a holder that paused beyond its lease. */
    FencingToken acquireAndRelease() {
        return locks.withLock(LOCK, MAX_WAIT, LockDemo.OPTIONS, LockGrant::token);
    }

    /** Acquires the lock and writes with its token. */
    WriteResult write() {
        return locks.withLock(LOCK, MAX_WAIT, LockDemo.OPTIONS, grant -> write(grant.token()));
    }

    /**
     * Writes with the given token, without acquiring the lock. The token may come from an HTTP request, so this method builds
     * the fence itself. An application whose writers all have their grant passes {@link LockGrant#fence()}.
     *
     * @throws io.distsync.error.StaleTokenException if a newer token has been used for a write
     */
    WriteResult write(FencingToken token) {
        Versioned<Guarded> written = sync.fencedUpdate(TOPIC, Fence.of(LOCK, token), state -> state.writtenBy(node));
        return new WriteResult(written.value(), written.version().revision(), token.toString());
    }

    /** The written value, its revision and the token of the write. */
    record WriteResult(Guarded value, long version, String token) {}
}
