package io.distsync.boot.autoconfigure;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for a Redis behind a proxy, as many hosted services have it.
 *
 * @param sharded Whether the one address of Redis leads to several shards, so that the keys of a script must share a slot.
 *     Requires sync.redis.allow-undetected-failovers.
 * @param allowUndetectedFailovers Whether to accept a Redis that hides its restarts and failovers. If it loses writes, a lock
 *     can then end early, a fencing token can repeat, and an evicted cache entry can return.
 */
@ConfigurationProperties("sync.redis")
public record SyncRedisProxyProperties(
        @DefaultValue("false") boolean sharded,
        @DefaultValue("false") boolean allowUndetectedFailovers) {

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncRedisProxyProperties {
        if (sharded && !allowUndetectedFailovers) {
            throw new InvalidSyncPropertyException(
                    "sync.redis.allow-undetected-failovers",
                    "false",
                    "must be true with sync.redis.sharded (one address hides the failovers of its shards; if a shard loses"
                            + " writes, a lock can end early and a fencing token can repeat)");
        }
    }
}
