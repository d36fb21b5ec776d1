package io.distsync.boot.autoconfigure;

import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.checkRange;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the startup and the shutdown.
 *
 * @param keepAlive Whether jobs, event handlers, projections, shard listeners and a Raft member keep the JVM alive until the context closes.
 * @param readinessTimeout Maximum time for which scheduled runs and event handlers wait for the application's runners. From 0s to 365d.
 * @param shutdownTimeout Maximum time for all waits of the library when the context closes. A longer timeout that is set for one kind of
 *     work extends it. From 5s to 365d.
 * @param loadStallTimeout Time without progress after which readiness no longer waits for the first loads of listener methods and
 *     injected views. From 0s (nothing waits for them) to 1d.
 * @param loadWait Maximum time for which the startup also waits for the first loads of listener methods and injected views,
 *     before the web server starts. From 0s to 1d.
 * @param requireStoreWithin Time within which the store must answer, or the start fails. Beans that use the service are created
 *     afterwards. By default, the application also starts during an outage. From 1ms to 1d.
 */
@ConfigurationProperties("sync.lifecycle")
public record SyncLifecycleProperties(
        @DefaultValue("true") boolean keepAlive,
        @DefaultValue("2m") Duration readinessTimeout,
        @DefaultValue("25s") Duration shutdownTimeout,
        @DefaultValue("1m") Duration loadStallTimeout,
        @DefaultValue("30s") Duration loadWait,
        @Nullable Duration requireStoreWithin) {

    private static final Duration MAX_TIMEOUT = Duration.ofDays(365);

    /** Validates the properties. */
    public SyncLifecycleProperties {
        checkRange("sync.lifecycle.readiness-timeout", readinessTimeout, Duration.ZERO, MAX_TIMEOUT);
        checkRange("sync.lifecycle.shutdown-timeout", shutdownTimeout, Duration.ofSeconds(5), MAX_TIMEOUT);
        checkRange("sync.lifecycle.load-stall-timeout", loadStallTimeout, Duration.ZERO, Duration.ofDays(1));
        checkRange("sync.lifecycle.load-wait", loadWait, Duration.ZERO, Duration.ofDays(1));
        if (requireStoreWithin != null) {
            checkRange(
                    "sync.lifecycle.require-store-within",
                    requireStoreWithin,
                    Duration.ofMillis(1),
                    Duration.ofDays(1));
        }
    }
}
