package io.distsync.boot.autoconfigure;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for the outbox in Kafka mode.
 *
 * @param outboxLimit Memory in Redis for the commits that Kafka has not confirmed, per hash slot. With maxmemory, the outbox also
 *     stays within what Redis can spare. A full outbox drops commits. Use the same value on every node. From 1MB to 1TB.
 */
@ConfigurationProperties("sync.kafka")
public record SyncOutboxProperties(@DefaultValue("128MB") DataSize outboxLimit) {

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncOutboxProperties {
        if (outboxLimit.toMegabytes() < 1 || outboxLimit.compareTo(DataSize.ofTerabytes(1)) > 0) {
            throw new InvalidSyncPropertyException("sync.kafka.outbox-limit", outboxLimit, "must be from 1MB to 1TB");
        }
    }
}
