package io.distsync.job;

import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The due times of a job, with a precision of one millisecond. Instances are immutable.
 *
 * <p>A new job has no past. The first due time of a fixed rate or delay is the moment when the first node schedules the job, plus
 * the {@linkplain #withInitialDelay initial delay}. A restart does not change any due time.
 */
public final class JobSchedule {

    /** The time of an event that does not happen. */
    static final long NEVER = Long.MAX_VALUE;

    private static final Duration LONGEST = Duration.ofDays(36_500);
    private static final Instant LAST_INSTANT = Instant.ofEpochMilli(NEVER / 2);
    private static final int MAX_DESCRIPTION_LENGTH = 1_000;

    enum Kind {
        CALENDAR,
        RATE,
        DELAY
    }

    private final Kind kind;
    private final String description;
    private final Function<Instant, @Nullable Instant> calendar;
    private final long periodMillis;
    private final long initialDelayMillis;

    private JobSchedule(
            Kind kind,
            String description,
            Function<Instant, @Nullable Instant> calendar,
            long periodMillis,
            long initialDelayMillis) {
        this.kind = kind;
        this.description = description;
        this.calendar = calendar;
        this.periodMillis = periodMillis;
        this.initialDelayMillis = initialDelayMillis;
    }

    /**
     * Returns a schedule of fixed instants, such as those of a cron expression.
     *
     * @param description identifies the schedule in at most 1,000 characters. Nodes detect a changed schedule by this text
     * @param next returns the first due time after any instant, or {@code null} if there is none. The function must be fast, and
     *     must yield the same due times on every node
     */
    public static JobSchedule of(String description, Function<Instant, @Nullable Instant> next) {
        if (description.isEmpty() || description.length() > MAX_DESCRIPTION_LENGTH) {
            throw new IllegalArgumentException("the description of a schedule must have 1 to " + MAX_DESCRIPTION_LENGTH
                    + " characters, but has " + description.length());
        }
        return new JobSchedule(Kind.CALENDAR, description, Objects.requireNonNull(next, "next"), 0, 0);
    }

    /**
     * Returns a schedule whose due times are one period apart, however long a run takes.
     *
     * @throws IllegalArgumentException if the period is shorter than 1 ms or longer than 100 years
     */
    public static JobSchedule fixedRate(Duration period) {
        return periodic(Kind.RATE, "fixed rate", period);
    }

    /**
     * Returns a schedule whose next due time follows the end of the previous run on any node.
     *
     * @throws IllegalArgumentException if the delay is shorter than 1 ms or longer than 100 years
     */
    public static JobSchedule fixedDelay(Duration delay) {
        return periodic(Kind.DELAY, "fixed delay", delay);
    }

    /** Returns a schedule without due times, for a job that runs only after {@link SyncJobs#trigger}. */
    public static JobSchedule manual() {
        return of("manual", time -> null);
    }

    private static JobSchedule periodic(Kind kind, String name, Duration period) {
        long millis = millis(name, period, Duration.ofMillis(1));
        return new JobSchedule(kind, name + " " + Text.of(Duration.ofMillis(millis)), time -> null, millis, 0);
    }

    /**
     * Returns a copy that postpones the first run in the life of the job. A shorter delay also applies to a job that still waits.
     *
     * @throws IllegalArgumentException if the delay is negative or longer than 100 years
     */
    public JobSchedule withInitialDelay(Duration delay) {
        return new JobSchedule(
                kind, description, calendar, periodMillis, millis("initial delay", delay, Duration.ZERO));
    }

    /** Returns the text that status reports show, such as {@code fixed rate 5 min}. */
    public String description() {
        return initialDelayMillis == 0
                ? description
                : description + ", first after " + Text.of(Duration.ofMillis(initialDelayMillis));
    }

    @Override
    public String toString() {
        return description();
    }

    /** Validates a duration of a schedule or an option, and returns its milliseconds. */
    static long millis(String setting, Duration value, Duration shortest) {
        return Ranges.check(setting, value, shortest, LONGEST).toMillis();
    }

    Kind kind() {
        return kind;
    }

    long periodMillis() {
        return periodMillis;
    }

    long initialDelayMillis() {
        return initialDelayMillis;
    }

    /** Returns the first due time after a time. For a fixed rate, the anchor is any due time. */
    long after(long time, long anchor) {
        if (kind != Kind.CALENDAR) {
            return time - Math.floorMod(time - anchor, periodMillis) + periodMillis;
        }
        Instant from = Instant.ofEpochMilli(time);
        Instant next = calendar.apply(from);
        if (next != null && !next.isAfter(from)) {
            throw new IllegalArgumentException("schedule '" + Text.quote(description)
                    + "' must return an instant after " + from + ", but returned " + next);
        }
        return next == null || next.isAfter(LAST_INSTANT)
                ? NEVER
                : next.plusNanos(999_999).toEpochMilli();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JobSchedule that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    private List<?> settings() {
        return Arrays.asList(kind, description, calendar, periodMillis, initialDelayMillis);
    }
}
