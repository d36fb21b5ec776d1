package io.distsync.boot.autoconfigure;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the threads that wait for the store.
 *
 * @param yieldBeforeParking Whether blocked callers yield for a moment before they park. They do so only at more than
 *     about 2,000 calls per second to a nearby store. Yielding raises the throughput and costs processor time.
 */
@ConfigurationProperties("sync.threads")
public record SyncThreadProperties(@DefaultValue("true") boolean yieldBeforeParking) {}
