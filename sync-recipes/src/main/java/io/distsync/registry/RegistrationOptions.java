package io.distsync.registry;

import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The options of a registration. Immutable; the {@code with} methods return copies. */
public final class RegistrationOptions {

    private static final RegistrationOptions DEFAULTS =
            new RegistrationOptions(Duration.ofSeconds(15), null, null, HealthCheckOptions.defaults(), () -> true);

    private final Duration lease;
    private final @Nullable Duration jitter;
    private final @Nullable HealthCheck healthCheck;
    private final HealthCheckOptions healthCheckOptions;
    private final BooleanSupplier readiness;

    private RegistrationOptions(
            Duration lease,
            @Nullable Duration jitter,
            @Nullable HealthCheck healthCheck,
            HealthCheckOptions healthCheckOptions,
            BooleanSupplier readiness) {
        this.readiness = readiness;
        this.lease = lease;
        this.jitter = jitter;
        this.healthCheck = healthCheck;
        this.healthCheckOptions = healthCheckOptions;
    }

    /** Returns options with a lease of 15 seconds and no health check. */
    public static RegistrationOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the given lease, which limits how long a crashed instance stays listed. Renewal is automatic.
     *
     * @throws IllegalArgumentException if the lease is shorter than 100 ms or longer than a year
     */
    public RegistrationOptions withLease(Duration value) {
        return new RegistrationOptions(
                LeaseKeeper.checkLease("the lease of an instance", value),
                jitter,
                healthCheck,
                healthCheckOptions,
                readiness);
    }

    /**
     * Returns a copy with the given jitter. After losing its entry, an instance waits a random time up to the jitter,
     * so instances do not all register at once. The default is a third of the lease. The jitter is capped at half of
     * the lease, because views retain a missing instance for only one lease.
     *
     * @throws IllegalArgumentException if the jitter is negative or longer than a year
     */
    public RegistrationOptions withJitter(Duration value) {
        if (value.isNegative() || value.compareTo(Limits.MAX_LEASE) > 0) {
            throw new IllegalArgumentException("the jitter of a registration must be from 0 to "
                    + Text.of(Limits.MAX_LEASE) + ", but is " + Text.of(value));
        }
        return new RegistrationOptions(lease, value, healthCheck, healthCheckOptions, readiness);
    }

    /**
     * Returns a copy with a health check, which the registering node runs. The instance starts as {@link
     * InstanceStatus#DOWN} and is marked up if the first check succeeds. Otherwise it must reach the healthy threshold
     * of {@code options}.
     */
    public RegistrationOptions withHealthCheck(HealthCheck check, HealthCheckOptions options) {
        return new RegistrationOptions(
                lease,
                jitter,
                Objects.requireNonNull(check, "check"),
                Objects.requireNonNull(options, "options"),
                readiness);
    }

    /** Returns a copy with a health check that uses {@link HealthCheckOptions#defaults()}. */
    public RegistrationOptions withHealthCheck(HealthCheck check) {
        return withHealthCheck(check, HealthCheckOptions.defaults());
    }

    /**
     * Returns a copy with which DOWN replaces UP while the condition is false. The registration tests it at each {@linkplain
     * Registration#update update}, so it must not block.
     */
    public RegistrationOptions withReadiness(BooleanSupplier value) {
        return new RegistrationOptions(
                lease, jitter, healthCheck, healthCheckOptions, Objects.requireNonNull(value, "readiness"));
    }

    boolean isReady() {
        return readiness.getAsBoolean();
    }

    Duration lease() {
        return lease;
    }

    Duration jitter() {
        Duration max = lease.dividedBy(2);
        Duration requested = jitter == null ? lease.dividedBy(3) : jitter;
        return requested.compareTo(max) < 0 ? requested : max;
    }

    @Nullable
    HealthCheck healthCheck() {
        return healthCheck;
    }

    HealthCheckOptions healthCheckOptions() {
        return healthCheckOptions;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RegistrationOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "RegistrationOptions[lease=" + lease + ", jitter=" + jitter + ", healthCheck=" + healthCheck
                + ", healthCheckOptions=" + healthCheckOptions + "]";
    }

    private List<?> settings() {
        return Arrays.asList(lease, jitter, healthCheck, healthCheckOptions, readiness);
    }
}
