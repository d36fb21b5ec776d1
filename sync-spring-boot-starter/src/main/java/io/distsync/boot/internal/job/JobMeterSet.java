package io.distsync.boot.internal.job;

import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The meters with one value of the name tag. If several jobs share the value, each gauge shows the worst job. */
final class JobMeterSet {

    private static final Set<JobOutcome> ATTEMPT_OUTCOMES = EnumSet.complementOf(EnumSet.of(JobOutcome.MISSED));

    /** Prometheus uses the label {@code job} for the scrape target. */
    static final MeterTag NAME = MeterTag.any("name");

    static final MeterTag OUTCOME = MeterTag.oneOf("outcome", ATTEMPT_OUTCOMES.toArray(JobOutcome[]::new));

    private final MeterRegistry registry;
    private final Supplier<List<JobStatus>> jobs;
    private final Map<JobOutcome, Timer> attempts = new EnumMap<>(JobOutcome.class);
    private final Counter misses;
    private final List<Meter> gauges;

    /** Registers all outcomes at once, because Prometheus sees no increase in the first sample of a series. */
    JobMeterSet(MeterRegistry registry, String name, Supplier<List<JobStatus>> jobs) {
        this.registry = registry;
        this.jobs = jobs;
        Tags tags = Tags.of(NAME.of(name));
        for (JobOutcome outcome : ATTEMPT_OUTCOMES) {
            Timer.Builder timer = JobMeter.ATTEMPTS.timer().tags(tags.and(OUTCOME.of(outcome)));
            attempts.put(outcome, timer.register(registry));
        }
        misses = JobMeter.MISSES.counter().tags(tags).register(registry);
        gauges = List.of(
                millis(JobMeter.OVERDUE, tags, job -> (double) job.overdue().toMillis()),
                millis(JobMeter.RUNNING, tags, JobMeterSet::runningMillis),
                gauge(JobMeter.FAILURES, tags, job -> isPaused(job) ? 0 : job.failures()),
                gauge(JobMeter.PAUSED, tags, job -> isPaused(job) ? 1 : 0));
    }

    void record(JobRecord record) {
        if (record.outcome() == JobOutcome.MISSED) {
            misses.increment();
        } else {
            Objects.requireNonNull(attempts.get(record.outcome()))
                    .record(Duration.between(record.started(), record.ended()));
        }
    }

    void remove() {
        attempts.values().forEach(registry::remove);
        registry.remove(misses);
        gauges.forEach(registry::remove);
    }

    private Meter millis(JobMeter meter, Tags tags, ToDoubleFunction<JobStatus> value) {
        return meter.millis(this, set -> set.max(value)).tags(tags).register(registry);
    }

    private Meter gauge(JobMeter meter, Tags tags, ToDoubleFunction<JobStatus> value) {
        return meter.gauge(this, set -> set.max(value)).tags(tags).register(registry);
    }

    private double max(ToDoubleFunction<JobStatus> value) {
        return jobs.get().stream().mapToDouble(value).max().orElse(Double.NaN);
    }

    private static double runningMillis(JobStatus job) {
        return job.running().stream()
                .mapToDouble(attempt -> (double) attempt.elapsed().toMillis())
                .max()
                .orElse(0);
    }

    private static boolean isPaused(JobStatus job) {
        return job.state() == JobStatus.State.PAUSED;
    }
}
