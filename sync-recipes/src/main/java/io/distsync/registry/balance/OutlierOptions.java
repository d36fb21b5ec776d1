package io.distsync.registry.balance;

import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Options that control when a failing instance is ejected, and for how long. */
public final class OutlierOptions {

    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final OutlierOptions DEFAULTS =
            new OutlierOptions(5, Duration.ofSeconds(30), Duration.ofMinutes(5), 50, failure -> true);

    private final int consecutiveFailures;
    private final Duration baseEjection;
    private final Duration maximumEjection;
    private final int maximumEjectedPercent;
    private final Predicate<Throwable> failures;

    private OutlierOptions(
            int consecutiveFailures,
            Duration baseEjection,
            Duration maximumEjection,
            int maximumEjectedPercent,
            Predicate<Throwable> failures) {
        this.consecutiveFailures = consecutiveFailures;
        this.baseEjection = baseEjection;
        this.maximumEjection = maximumEjection;
        this.maximumEjectedPercent = maximumEjectedPercent;
        this.failures = failures;
    }

    /**
     * Returns the defaults. Five consecutive failures eject an instance for 30 seconds, and each further ejection lasts
     * 30 seconds longer, up to 5 minutes. At most half of the instances are ejected. Every exception counts as a
     * failure.
     */
    public static OutlierOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the number of consecutive failures that eject an instance.
     *
     * @throws IllegalArgumentException if the value is less than 1
     */
    public OutlierOptions withConsecutiveFailures(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("consecutive failures must be at least 1, but are " + value);
        }
        return new OutlierOptions(value, baseEjection, maximumEjection, maximumEjectedPercent, failures);
    }

    /**
     * Returns a copy with the given ejection times. The nth ejection lasts n times the base, up to the maximum. For
     * each base period without an ejection, n decreases by one.
     *
     * @throws IllegalArgumentException if the base is shorter than a millisecond, or the maximum is shorter than the
     *     base or longer than a year
     */
    public OutlierOptions withEjection(Duration base, Duration maximum) {
        if (base.compareTo(SHORTEST) < 0 || maximum.compareTo(base) < 0 || maximum.compareTo(Limits.MAX_LEASE) > 0) {
            throw new IllegalArgumentException("an ejection must last at least " + Text.of(SHORTEST) + " and at most "
                    + Text.of(Limits.MAX_LEASE) + ", but the range is " + Text.of(base) + " to " + Text.of(maximum));
        }
        return new OutlierOptions(consecutiveFailures, base, maximum, maximumEjectedPercent, failures);
    }

    /**
     * Returns a copy with the maximum percentage of available instances that may be ejected. Zero disables ejection.
     * Any other value allows at least one ejection, but the last instance is never ejected.
     *
     * @throws IllegalArgumentException if the value is not between 0 and 100
     */
    public OutlierOptions withMaximumEjectedPercent(int value) {
        Ranges.check("the percentage of ejected instances", value, 0, 100);
        return new OutlierOptions(consecutiveFailures, baseEjection, maximumEjection, value, failures);
    }

    /**
     * Returns a copy with a predicate that selects which exceptions of {@link Balancer#call} count as failures. Other
     * exceptions count as successes, because the instance responded. The predicate runs on the calling thread. If it
     * throws, the call counts as a failure.
     */
    public OutlierOptions withFailures(Predicate<Throwable> value) {
        return new OutlierOptions(consecutiveFailures, baseEjection, maximumEjection, maximumEjectedPercent, value);
    }

    int consecutiveFailures() {
        return consecutiveFailures;
    }

    long baseNanos() {
        return baseEjection.toNanos();
    }

    long maximumNanos() {
        return maximumEjection.toNanos();
    }

    boolean isFailure(Throwable thrown) {
        return failures.test(thrown);
    }

    int maxEjected(int instances) {
        if (maximumEjectedPercent == 0) {
            return 0;
        }
        int share = (int) ((long) instances * maximumEjectedPercent / 100);
        return Math.min(Math.max(1, share), instances - 1);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OutlierOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "OutlierOptions[consecutiveFailures=" + consecutiveFailures + ", baseEjection=" + baseEjection
                + ", maximumEjection=" + maximumEjection + ", maximumEjectedPercent=" + maximumEjectedPercent
                + ", failures=" + failures + "]";
    }

    private List<?> settings() {
        return Arrays.asList(consecutiveFailures, baseEjection, maximumEjection, maximumEjectedPercent, failures);
    }
}
