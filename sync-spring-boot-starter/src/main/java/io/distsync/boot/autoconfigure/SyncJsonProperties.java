package io.distsync.boot.autoconfigure;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties for JSON serialization.
 *
 * @param mapperSettings Whether to write values with the naming strategies, default inclusion, root wrapping and date
 *     format of the application's JsonMapper, as release 0.1.0 did. Only needed while nodes of that release are
 *     running.
 * @param strict Whether local mode rejects types that could not be stored in Redis, instead of logging a warning.
 */
@ConfigurationProperties("sync.json")
public record SyncJsonProperties(boolean mapperSettings, boolean strict) {}
