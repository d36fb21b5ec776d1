package io.distsync.election;

import io.distsync.internal.message.Ranges;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The options of a candidate. Immutable; the {@code with} methods return copies. */
public final class CandidateOptions {

    private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);
    private static final CandidateOptions DEFAULTS =
            new CandidateOptions(Duration.ofSeconds(15), 0, null, null, Duration.ofSeconds(1));

    private final Duration lease;
    private final int priority;
    private final @Nullable Duration failBack;
    private final @Nullable BooleanSupplier health;
    private final Duration healthInterval;

    private CandidateOptions(
            Duration lease,
            int priority,
            @Nullable Duration failBack,
            @Nullable BooleanSupplier health,
            Duration healthInterval) {
        this.lease = lease;
        this.priority = priority;
        this.failBack = failBack;
        this.health = health;
        this.healthInterval = healthInterval;
    }

    /** Returns options with a lease of 15 seconds, priority 0, no fail-back and no health check. */
    public static CandidateOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the given lease. The lease limits how long a crashed leader blocks its successor, and how
     * long a leader continues without reaching the store.
     *
     * @throws IllegalArgumentException if the lease is shorter than 100 ms or longer than a year
     */
    public CandidateOptions withLease(Duration value) {
        return new CandidateOptions(
                LeaseKeeper.checkLease("the lease of a candidate", value), priority, failBack, health, healthInterval);
    }

    /**
     * Returns a copy with the given priority. When there is no leader, the candidate with the highest priority wins.
     */
    public CandidateOptions withPriority(int value) {
        return new CandidateOptions(lease, value, failBack, health, healthInterval);
    }

    /**
     * Returns a copy with fail-back: a leader with a lower priority steps down after this candidate has waited for the
     * given time, measured by the leader's clock. Without fail-back, a candidate never displaces a leader.
     *
     * @throws IllegalArgumentException if the delay is negative or longer than a year
     */
    public CandidateOptions withFailBack(Duration after) {
        return new CandidateOptions(
                lease,
                priority,
                Ranges.check("the delay of a fail-back", after, Duration.ZERO, Limits.MAX_LEASE),
                health,
                healthInterval);
    }

    /**
     * Returns a copy with a health check. The candidate is eligible only while the check returns true, and a leader
     * steps down when it returns false. The check runs on a callback thread, one call at a time. A check counts as
     * false if it throws, or if it is still running when the next check is due.
     *
     * @param interval the time between the starts of two checks
     * @throws IllegalArgumentException if the interval is shorter than 100 ms or longer than a year
     */
    public CandidateOptions withHealth(BooleanSupplier check, Duration interval) {
        return new CandidateOptions(
                lease,
                priority,
                failBack,
                Objects.requireNonNull(check, "check"),
                Ranges.check("the interval of health checks", interval, SHORTEST_INTERVAL, Limits.MAX_LEASE));
    }

    Duration lease() {
        return lease;
    }

    @Nullable
    BooleanSupplier health() {
        return health;
    }

    Duration healthInterval() {
        return healthInterval;
    }

    /** Returns the value that the store holds for a candidate with these options. */
    StoredCandidate member(String id, String owner, long sinceMillis) {
        return new StoredCandidate(id, owner, priority, failBack == null ? -1 : failBack.toMillis(), sinceMillis);
    }

    int priority() {
        return priority;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CandidateOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "CandidateOptions[lease=" + lease + ", priority=" + priority + ", failBack=" + failBack + ", health="
                + health + ", healthInterval=" + healthInterval + "]";
    }

    private List<?> settings() {
        return Arrays.asList(lease, priority, failBack, health, healthInterval);
    }
}
