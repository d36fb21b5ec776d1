package io.distsync.backend.redis.internal.connection;

import io.distsync.internal.concurrent.Backoff;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The connection settings that all servers of a backend share.
 *
 * @param connectTimeout the limit for a whole connection attempt, including the handshake
 * @param replicas the number of Redis replicas that must confirm a commit, or {@code null} if {@link Replicas} decides
 * @param clustered whether the keys are sharded, by a Redis Cluster or behind a proxy
 * @param holdsState whether the servers hold topics, and not only caches
 * @param acceptsEviction whether a server may evict state. The first session sets it, so that nothing stops a running node
 */
public record ServerSettings(
        Duration heartbeat,
        Duration connectTimeout,
        @Nullable Integer replicas,
        Duration replicaTimeout,
        boolean clustered,
        IdentityRule identity,
        boolean holdsState,
        AtomicBoolean acceptsEviction) {

    /** The number of missed heartbeats that ends a session. A single miss may only mean that this process is slow. */
    public static final int MAX_MISSED_HEARTBEATS = 2;

    public static final Backoff RECONNECT_BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(2));

    public ServerSettings forCachesOnly() {
        return new ServerSettings(
                heartbeat, connectTimeout, 0, replicaTimeout, clustered, identity, false, new AtomicBoolean(true));
    }

    /** Returns the time within which heartbeats detect a silent connection. */
    Duration detectionTime() {
        return heartbeat.multipliedBy(MAX_MISSED_HEARTBEATS + 1);
    }

    /** Returns the longest time that a node needs to replace a broken connection to a running server. */
    public Duration maxReconnectTime() {
        return detectionTime().plus(RECONNECT_BACKOFF.max()).plus(connectTimeout);
    }
}
