package io.distsync.boot.internal.config.importing;

import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.checkRange;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.internal.config.document.KeyRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the {@code sync:} import.
 *
 * @param prefixes Prefixes of the keys that the store may set. If empty, writes are limited to the prefixes of the
 *     application's configuration properties beans.
 * @param importTimeout Time to wait for the store at startup. The default is 10s. An optional import ends its wait if the
 *     connection is refused.
 * @param cacheFile File that keeps the last valid values in plain text. An optional import reads it if the store is
 *     unreachable.
 * @param refreshScope Whether a change also refreshes the beans of Spring Cloud's refresh scope.
 * @param refreshJitter Maximum random delay before a node refreshes the beans of the refresh scope.
 * @param maxVersions Highest version of each profile's document that this node uses. With 0, it uses none. Set it to
 *     start a node and repair a document that prevents the start.
 * @param publishEvent Whether a change publishes Spring Cloud's EnvironmentChangeEvent, which rebinds the mutable
 *     configuration properties beans whose keys have changed. Other threads can then see default values in these beans.
 */
@ConfigurationProperties(SyncConfigProperties.PREFIX)
public record SyncConfigProperties(
        @DefaultValue List<String> prefixes,
        @Nullable Duration importTimeout,
        @Nullable String cacheFile,
        boolean refreshScope,
        @DefaultValue("1s") Duration refreshJitter,
        @DefaultValue Map<String, Long> maxVersions,
        @DefaultValue("false") boolean publishEvent) {

    static final String PREFIX = "sync.config";

    public SyncConfigProperties {
        maxVersions = Map.copyOf(maxVersions);
        if (maxVersions.values().stream().anyMatch(version -> version < 0)) {
            throw new InvalidSyncPropertyException(PREFIX + ".max-versions", maxVersions, "must not be negative");
        }
        prefixes = List.copyOf(prefixes);
        for (String prefix : prefixes) {
            if (KeyRule.isReserved(KeyRule.name(prefix))) {
                throw new InvalidSyncPropertyException(
                        PREFIX + ".prefixes", prefix, "must not include an empty prefix or one of " + KeyRule.RESERVED);
            }
        }
        if (importTimeout != null) {
            checkRange(PREFIX + ".import-timeout", importTimeout, Duration.ofMillis(1), Duration.ofHours(1));
        }
        checkRange(PREFIX + ".refresh-jitter", refreshJitter, Duration.ZERO, Duration.ofHours(1));
    }
}
