package io.distsync.event;

import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The options of a {@link Projection}. Immutable; the {@code with} methods return copies. */
public final class ProjectionOptions {

    static final int MAX_VERSION = 10_000;
    static final Duration MAX_RETRY_TIME = Duration.ofDays(1);

    private static final ProjectionOptions DEFAULTS = new ProjectionOptions(
            1, FailurePolicy.STOP, Duration.ofSeconds(30), EventFilter.all(), Duration.ofSeconds(30), false);

    private final int version;
    private final FailurePolicy policy;
    private final Duration retryTime;
    private final EventFilter filter;
    private final Duration stallTime;
    private final boolean acceptsLoss;

    private ProjectionOptions(
            int version,
            FailurePolicy policy,
            Duration retryTime,
            EventFilter filter,
            Duration stallTime,
            boolean acceptsLoss) {
        this.acceptsLoss = acceptsLoss;
        this.version = version;
        this.policy = policy;
        this.retryTime = retryTime;
        this.filter = filter;
        this.stallTime = stallTime;
    }

    /** Returns the options for version 1 and all event types. A failing event stops the projection after 30 seconds. */
    public static ProjectionOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the version of the projection's code. Raise it when the code derives other rows from the same
     * events. The nodes with the higher version then build a new generation, while the older nodes keep the active
     * generation current. A generation is only written by the version that has started it. The version has no effect on
     * a {@link MemoryReadModel}, which each node builds with its own code.
     *
     * @param value from 1 to 10,000
     */
    public ProjectionOptions withVersion(int value) {
        return new ProjectionOptions(
                Ranges.check("version", value, 1, MAX_VERSION), policy, retryTime, filter, stallTime, acceptsLoss);
    }

    /** Returns a copy with the reaction to an event that has failed for the whole retry time. */
    public ProjectionOptions withFailurePolicy(FailurePolicy value) {
        return new ProjectionOptions(
                version, Objects.requireNonNull(value, "policy"), retryTime, filter, stallTime, acceptsLoss);
    }

    /**
     * Returns a copy with the time after which the failure policy applies to a failing event. It includes the attempts and
     * the growing delays between them. Each event gets at least two attempts, and a time of 0 allows three without delay.
     *
     * @param value from 0 to 1 day
     */
    public ProjectionOptions withRetryTime(Duration value) {
        if (Objects.requireNonNull(value, "retryTime").isNegative() || value.compareTo(MAX_RETRY_TIME) > 0) {
            throw new IllegalArgumentException("retryTime must be between 0 and 1 day, but is " + Text.of(value));
        }
        return new ProjectionOptions(version, policy, value, filter, stallTime, acceptsLoss);
    }

    /** Returns a copy that applies only some event types. Raise the version when the filter admits further stored events. */
    public ProjectionOptions withFilter(EventFilter value) {
        return new ProjectionOptions(
                version, policy, retryTime, Objects.requireNonNull(value, "filter"), stallTime, acceptsLoss);
    }

    /**
     * Returns a copy with the {@linkplain EventConsumer#timeWithoutProgress() time without progress} after which the status
     * is {@code WAITING} with a problem. After a rollback, the older version waits this long for a newer node before it rebuilds the read model.
     *
     * @param value from 1 ms to 1 day, and 30 seconds by default
     */
    public ProjectionOptions withStallTime(Duration value) {
        if (Objects.requireNonNull(value, "stallTime").compareTo(Duration.ofMillis(1)) < 0
                || value.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("stallTime must be between 1 ms and 1 day, but is " + Text.of(value));
        }
        return new ProjectionOptions(version, policy, retryTime, filter, value, acceptsLoss);
    }

    /**
     * Returns a copy with which a new read model starts with the oldest retained event, <b>and lacks the effects of trimmed events</b>.
     * Without it, such a projection fails. A read model that has contents still needs {@link Projection#rebuildAcceptingLoss}.
     */
    public ProjectionOptions acceptingLoss() {
        return new ProjectionOptions(version, policy, retryTime, filter, stallTime, true);
    }

    boolean acceptsLoss() {
        return acceptsLoss;
    }

    Duration stallTime() {
        return stallTime;
    }

    int version() {
        return version;
    }

    FailurePolicy policy() {
        return policy;
    }

    Duration retryTime() {
        return retryTime;
    }

    EventFilter filter() {
        return filter;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ProjectionOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "ProjectionOptions[version=" + version + ", policy=" + policy + ", retryTime=" + retryTime + ", filter="
                + filter + ", stallTime=" + stallTime + ", acceptsLoss=" + acceptsLoss + "]";
    }

    private List<?> settings() {
        return Arrays.asList(version, policy, retryTime, filter, stallTime, acceptsLoss);
    }
}
