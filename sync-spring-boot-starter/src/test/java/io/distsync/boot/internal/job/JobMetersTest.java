package io.distsync.boot.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.distsync.boot.autoconfigure.ManualTime;
import io.distsync.boot.internal.metrics.DocumentedMeters;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import io.distsync.job.JobStatus.State;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

@SlowTest
class JobMetersTest {

    private static final int MAX_JOBS = 2;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ManualTime time = new ManualTime();
    private final MicrometerJobMetrics metrics = new MicrometerJobMetrics(registry, this::status, time, MAX_JOBS);
    private List<JobStatus> jobs = List.of();
    private Runnable duringStatus = () -> {};
    private int statusCalls;

    @BeforeEach
    void start() {
        metrics.onApplicationEvent(new ContextRefreshedEvent(mock(ApplicationContext.class)));
    }

    @Test
    void metersShowTheStatusAndTheAttempts() {
        JobStatus.Running attempt = new JobStatus.Running(
                null,
                Instant.EPOCH,
                1,
                "a",
                Instant.EPOCH,
                Duration.ofSeconds(7),
                FencingToken.of(new Version(1, 1, 0)));
        jobs = List.of(
                new JobStatus(
                        "a",
                        "",
                        State.RUNNING,
                        true,
                        0,
                        List.of(attempt),
                        null,
                        Duration.ofSeconds(90),
                        3,
                        null,
                        "skew"),
                job("b", State.PAUSED, 5));
        metrics.recorded(record("a", JobOutcome.FAILED));
        metrics.recorded(record("a", JobOutcome.MISSED));
        scrape();

        assertThat(scrape())
                .contains(
                        "sync_jobs_attempts_seconds_sum{name=\"a\",outcome=\"failed\"} 2.0",
                        "sync_jobs_attempts_seconds_count{name=\"a\",outcome=\"lost\"} 0",
                        "sync_jobs_misses_total{name=\"a\"} 1.0",
                        "sync_jobs_overdue_seconds{name=\"a\"} 90.0",
                        "sync_jobs_running_seconds{name=\"a\"} 7.0",
                        "sync_jobs_failures_attempts{name=\"a\"} 3.0",
                        "sync_jobs_paused{name=\"a\"} 0.0",
                        "sync_jobs_failures_attempts{name=\"b\"} 0.0",
                        "sync_jobs_paused{name=\"b\"} 1.0",
                        "sync_jobs_blocked 1.0");
        DocumentedMeters.assertRegistered(registry, JobMeter.values());
    }

    @Test
    void metersFollowNewAndDeletedJobs() {
        jobs = List.of(job("a", State.WAITING, 0), job("b", State.WAITING, 0));
        scrape();
        assertThat(scrape()).contains("name=\"a\"", "name=\"b\"");

        jobs = List.of(job("b", State.WAITING, 0), job("c", State.WAITING, 0));
        scrape();
        assertThat(scrape()).contains("name=\"b\"", "name=\"c\"").doesNotContain("name=\"a\"", "name=\"other\"");
    }

    @Test
    void thousandJobsHaveBoundedMetersAndOneStatusPerScrape() {
        jobs = IntStream.range(0, 1_000)
                .mapToObj(index -> job("job" + index, State.WAITING, index == 500 ? 4 : 0))
                .toList();
        scrape();
        metrics.recorded(record("job999", JobOutcome.SUCCEEDED));
        statusCalls = 0;

        assertThat(scrape())
                .contains(
                        "sync_jobs_failures_attempts{name=\"other\"} 4.0",
                        "sync_jobs_attempts_seconds_count{name=\"other\",outcome=\"succeeded\"} 1");
        assertThat(statusCalls).isEqualTo(1);
        assertThat(registry.find("sync.jobs.overdue").meters()).hasSize(MAX_JOBS + 1);
    }

    @Test
    void attemptThatIsNewerThanTheStatusIsKept() {
        duringStatus = () -> metrics.recorded(record("new", JobOutcome.SUCCEEDED));
        scrape();

        assertThat(registry.find("sync.jobs.attempts").tag("name", "new").timers())
                .anyMatch(timer -> timer.count() == 1);
    }

    private List<JobStatus> status() {
        statusCalls++;
        duringStatus.run();
        return jobs;
    }

    private String scrape() {
        time.advance(Duration.ofSeconds(15));
        return registry.scrape();
    }

    private static JobStatus job(String name, State state, int failures) {
        return new JobStatus(name, "", state, true, 0, List.of(), null, Duration.ZERO, failures, null, null);
    }

    private static JobRecord record(String job, JobOutcome outcome) {
        return new JobRecord(
                job, null, Instant.EPOCH, false, 1, "a", Instant.EPOCH, Instant.ofEpochSecond(2), outcome, true, "");
    }
}
