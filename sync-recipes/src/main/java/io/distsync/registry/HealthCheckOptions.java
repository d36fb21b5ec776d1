package io.distsync.registry;

import io.distsync.internal.message.Ranges;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The timing and thresholds of a health check. Immutable; the {@code with} methods return copies. */
public final class HealthCheckOptions {

    private static final Duration SHORTEST = Duration.ofMillis(10);
    private static final Duration LONGEST = Duration.ofDays(1);
    private static final int MAX_THRESHOLD = 1_000;
    private static final HealthCheckOptions DEFAULTS =
            new HealthCheckOptions(Duration.ofSeconds(10), Duration.ofSeconds(2), 2, 3);

    private final Duration interval;
    private final Duration timeout;
    private final int healthyThreshold;
    private final int unhealthyThreshold;

    private HealthCheckOptions(Duration interval, Duration timeout, int healthyThreshold, int unhealthyThreshold) {
        this.interval = interval;
        this.timeout = timeout;
        this.healthyThreshold = healthyThreshold;
        this.unhealthyThreshold = unhealthyThreshold;
    }

    /**
     * Returns options with an interval of 10 seconds and a timeout of 2 seconds. An instance is marked down after 3
     * consecutive failures, and up after 2 consecutive successes.
     */
    public static HealthCheckOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the given time between the end of one check and the start of the next.
     *
     * @throws IllegalArgumentException if the interval is shorter than 10 ms or longer than a day
     */
    public HealthCheckOptions withInterval(Duration value) {
        return new HealthCheckOptions(inRange("interval", value), timeout, healthyThreshold, unhealthyThreshold);
    }

    /**
     * Returns a copy with the given time after which a check counts as failed.
     *
     * @throws IllegalArgumentException if the timeout is shorter than 10 ms or longer than a day
     */
    public HealthCheckOptions withTimeout(Duration value) {
        return new HealthCheckOptions(interval, inRange("timeout", value), healthyThreshold, unhealthyThreshold);
    }

    /**
     * Returns a copy with the given thresholds.
     *
     * @param healthy the number of consecutive successes that mark an instance up
     * @param unhealthy the number of consecutive failures that mark an instance down
     * @throws IllegalArgumentException if a threshold is not from 1 to 1,000
     */
    public HealthCheckOptions withThresholds(int healthy, int unhealthy) {
        return new HealthCheckOptions(interval, timeout, inRange("healthy", healthy), inRange("unhealthy", unhealthy));
    }

    Duration interval() {
        return interval;
    }

    Duration timeout() {
        return timeout;
    }

    int healthyThreshold() {
        return healthyThreshold;
    }

    int unhealthyThreshold() {
        return unhealthyThreshold;
    }

    private static Duration inRange(String property, Duration value) {
        return Ranges.check("the " + property + " of a health check", value, SHORTEST, LONGEST);
    }

    private static int inRange(String property, int value) {
        return Ranges.check("the " + property + " threshold of a health check", value, 1, MAX_THRESHOLD);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HealthCheckOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "HealthCheckOptions[interval=" + interval + ", timeout=" + timeout + ", healthyThreshold="
                + healthyThreshold + ", unhealthyThreshold=" + unhealthyThreshold + "]";
    }

    private List<?> settings() {
        return Arrays.asList(interval, timeout, healthyThreshold, unhealthyThreshold);
    }
}
