package io.distsync.boot.internal.job;

import io.distsync.job.JobMetrics;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Records the {@code sync.jobs.*} meters. To bound cardinality, only {@code maxJobs} jobs get their own tag value, and the rest
 * share {@value #OTHER}. Each scrape takes one snapshot of all jobs, adds the meters of new jobs and removes those of deleted ones.
 */
public final class MicrometerJobMetrics implements JobMetrics, ApplicationListener<ContextRefreshedEvent> {

    /*
     * Threads. The mailbox of the jobs calls recorded(), and the status waits for that mailbox. The thread that takes a snapshot
     * therefore holds only the snapshot lock meanwhile. The monitor guards the registration and the removal of meters.
     */

    static final String OTHER = "other";

    private static final long TTL_NANOS = Duration.ofSeconds(1).toNanos();

    private final MeterRegistry registry;
    private final Supplier<List<JobStatus>> status;
    private final TimeSource time;
    private final int maxJobs;
    private final Map<String, JobMeterSet> meters = new ConcurrentHashMap<>();
    private final Object snapshotLock = new Object();
    private @Nullable Snapshot snapshot;

    private record Snapshot(Map<String, List<JobStatus>> byTag, long blocked, long takenAtNanos) {}

    /** @param status called lazily, because the jobs depend on this object */
    public MicrometerJobMetrics(
            MeterRegistry registry, Supplier<List<JobStatus>> status, TimeSource time, int maxJobs) {
        this.registry = registry;
        this.status = status;
        this.time = time;
        this.maxJobs = maxJobs;
    }

    /** Registers the gauges once the jobs exist. The gauge without a name lets a scrape discover the first job. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        synchronized (snapshotLock) {
            boolean first = snapshot == null;
            snapshot = takeSnapshot();
            if (first) {
                JobMeter.BLOCKED
                        .gauge(this, it -> (double) it.snapshot().blocked())
                        .register(registry);
            }
        }
    }

    @Override
    public synchronized void recorded(JobRecord record) {
        Objects.requireNonNull(meters.get(register(record.job()))).record(record);
    }

    private Snapshot snapshot() {
        synchronized (snapshotLock) {
            if (snapshot == null) {
                return new Snapshot(Map.of(), 0, 0);
            }
            if (time.nanos() - snapshot.takenAtNanos() >= TTL_NANOS) {
                snapshot = takeSnapshot();
            }
            return snapshot;
        }
    }

    private Snapshot takeSnapshot() {
        // The status cannot prove the deletion of a job whose meters are newer than the status.
        Set<String> deleted = new HashSet<>(meters.keySet());
        List<JobStatus> jobs = new ArrayList<>(status.get());
        jobs.sort(Comparator.comparing(job -> !job.local()));
        jobs.forEach(job -> deleted.remove(job.name()));
        deleted.remove(OTHER);
        deleted.forEach(this::remove);
        Map<String, List<JobStatus>> byTag = new HashMap<>();
        jobs.forEach(job -> byTag.computeIfAbsent(register(job.name()), tag -> new ArrayList<>())
                .add(job));
        long blocked = jobs.stream().filter(job -> job.problem() != null).count();
        return new Snapshot(byTag, blocked, time.nanos());
    }

    /** Registers the meters of the job unless they exist, and returns their tag value. */
    private synchronized String register(String job) {
        int named = meters.size() - (meters.containsKey(OTHER) ? 1 : 0);
        String tag = named < maxJobs || meters.containsKey(job) ? job : OTHER;
        if (!meters.containsKey(tag)) {
            meters.put(
                    tag, new JobMeterSet(registry, tag, () -> snapshot().byTag().getOrDefault(tag, List.of())));
        }
        return tag;
    }

    private synchronized void remove(String tag) {
        Objects.requireNonNull(meters.remove(tag)).remove();
    }
}
