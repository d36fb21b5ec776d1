package io.distsync.boot.internal.job;

import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.checkRange;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.time.Duration;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for jobs.
 *
 * @param enabled Whether this node runs jobs. When disabled, it can still trigger, pause and list the jobs of other nodes.
 * @param namespace Name that separates the jobs of applications with the same store and prefix. Without one, the jobs
 *     are in the namespace "default", and the start fails while another application schedules one of them. In another namespace, every
 *     job is a new job.
 * @param zone Time zone of cron expressions that name none. Defaults to the zone of the JVM, which must be UTC outside local
 *     mode.
 * @param concurrency Maximum number of jobs that this node runs at a time. From 1 to 10000.
 * @param lease Time after which other nodes notice the crash of a running job. From 100ms to 365d.
 * @param stopTimeout Time for which a shutdown waits for running jobs before it interrupts them. Must be shorter than
 *     spring.lifecycle.timeout-per-shutdown-phase, and defaults to two thirds of it, within sync.lifecycle.shutdown-timeout.
 * @param maxClockSkew Largest difference between the clocks of this node and of the store at which this node starts runs. From
 *     1s to 365d.
 */
@ConfigurationProperties("sync.jobs")
public record SyncJobsProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String namespace,
        @Nullable ZoneId zone,
        @DefaultValue("8") int concurrency,
        @DefaultValue("30s") Duration lease,
        @Nullable Duration stopTimeout,
        @DefaultValue("1m") Duration maxClockSkew) {

    private static final int MAX_CONCURRENCY = 10_000;
    private static final int MAX_NAMESPACE_LENGTH = 100;

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncJobsProperties {
        if (namespace != null && !namespace.matches("[A-Za-z0-9._:/-]{1," + MAX_NAMESPACE_LENGTH + "}")) {
            throw new InvalidSyncPropertyException(
                    "sync.jobs.namespace",
                    namespace,
                    "must have 1 to " + MAX_NAMESPACE_LENGTH + " of the characters A-Z a-z 0-9 . _ - : /");
        }
        checkRange("sync.jobs.concurrency", concurrency, 1, MAX_CONCURRENCY);
        checkRange("sync.jobs.lease", lease, Duration.ofMillis(100), Limits.MAX_LEASE);
        checkRange("sync.jobs.max-clock-skew", maxClockSkew, Duration.ofSeconds(1), Limits.MAX_LEASE);
        if (stopTimeout != null) {
            checkRange("sync.jobs.stop-timeout", stopTimeout, Duration.ZERO, Limits.MAX_LEASE);
        }
    }

    /** Returns a stop timeout that is shorter than the shutdown phase, so the node can still record interrupted runs. */
    public Duration stopTimeoutWithin(Duration phaseTimeout) {
        if (stopTimeout == null) {
            return phaseTimeout.multipliedBy(2).dividedBy(3);
        }
        if (!stopTimeout.isZero() && stopTimeout.compareTo(phaseTimeout) >= 0) {
            throw new InvalidSyncPropertyException(
                    "sync.jobs.stop-timeout",
                    Text.of(stopTimeout),
                    "must be shorter than spring.lifecycle.timeout-per-shutdown-phase (" + Text.of(phaseTimeout) + ")");
        }
        return stopTimeout;
    }
}
