package io.distsync.boot.autoconfigure;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the warm-up in Redis mode and Kafka mode.
 *
 * @param startTimeout Maximum time to wait at startup for the first connection. The wait ends early if Redis is
 *     unreachable or silent, and the application starts anyway. From 0s (no wait and no warm-up) to 5m.
 */
@ConfigurationProperties("sync.redis")
public record SyncWarmUpProperties(@DefaultValue("30s") Duration startTimeout) {

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncWarmUpProperties {
        SyncProperties.requireRange("sync.redis.start-timeout", startTimeout, Duration.ZERO, Duration.ofMinutes(5));
    }
}
