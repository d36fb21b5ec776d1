package io.distsync.boot.internal.job;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The meters of jobs. The timer and the counter describe this node. The gauges with a name describe the cluster. */
enum JobMeter implements DocumentedMeter {
    ATTEMPTS(
            "sync.jobs.attempts",
            Meter.Type.TIMER,
            "seconds",
            "Duration of the attempts that this node has ended; a lost attempt lasts until a node notices the loss",
            JobMeterSet.NAME,
            JobMeterSet.OUTCOME),
    MISSES(
            "sync.jobs.misses",
            Meter.Type.COUNTER,
            null,
            "Number of times that this node has passed over one or more missed due times",
            JobMeterSet.NAME),
    OVERDUE(
            "sync.jobs.overdue",
            Meter.Type.GAUGE,
            "seconds",
            "Time since the earliest due time that no node has started; 0 while the job is paused",
            JobMeterSet.NAME),
    FAILURES(
            "sync.jobs.failures",
            Meter.Type.GAUGE,
            "attempts",
            "Number of consecutive failed attempts in the cluster; 0 while the job is paused",
            JobMeterSet.NAME),
    RUNNING(
            "sync.jobs.running",
            Meter.Type.GAUGE,
            "seconds",
            "Age of the oldest running attempt in the cluster; 0 if there is none",
            JobMeterSet.NAME),
    PAUSED("sync.jobs.paused", Meter.Type.GAUGE, null, "1 if the job is paused, otherwise 0", JobMeterSet.NAME),
    BLOCKED(
            "sync.jobs.blocked",
            Meter.Type.GAUGE,
            null,
            "Number of jobs that this node has scheduled but cannot run, for example because its clock is wrong");

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    JobMeter(String name, Meter.Type type, @Nullable String unit, String description, MeterTag... tags) {
        this.definition = new Definition(name, type, unit, description, List.of(tags));
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
