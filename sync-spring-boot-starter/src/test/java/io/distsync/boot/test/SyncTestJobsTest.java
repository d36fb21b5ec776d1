package io.distsync.boot.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.distsync.boot.EachShard;
import io.distsync.boot.SyncJob;
import io.distsync.job.JobOptions;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobStatus;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContextManager;

/** Uses no auto-configuration except that of the annotation, as a slice does. */
@SpringBootTest(
        classes = SyncTestJobsTest.App.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = "sync.shards.groups.tenants.count=3")
@AutoConfigureSync
@DirtiesContext
@SlowTest
class SyncTestJobsTest {

    private static final Instant NOON = Instant.parse("2020-01-01T12:00:00Z");
    private static final JobSchedule HOURLY = JobSchedule.fixedRate(Duration.ofHours(1));

    @Autowired
    private SyncTestJobs test;

    @Autowired
    private SyncJobs jobs;

    @Autowired
    private Tasks tasks;

    @Autowired
    private SyncTestStore store;

    @AfterEach
    void forgetTheJobOfTheTest() {
        jobs.unschedule("extra");
        tasks.calls().clear();
    }

    @RepeatedTest(2)
    void eachTestBeginsWithNewJobsThatDoNotStart() {
        test.awaitIdle();
        assertThat(tasks.calls()).isEmpty();
        assertThat(jobs.history("rate")).isEmpty();
        assertThat(jobs.status()).extracting(JobStatus::state).containsOnly(JobStatus.State.WAITING);
        assertThat(test.clock().instant()).isAfter(NOON.plus(Duration.ofDays(1)));

        test.restartAt(NOON);
        test.run("rate");
        jobs.pause("nightly");
    }

    @Test
    void runStartsOnlyTheNamedJobAndKeepsTheClock() {
        test.restartAt(NOON);

        assertThat(test.run("nightly")).singleElement().matches(JobRecord::manual);
        assertThat(test.run("nightly")).hasSize(1);

        assertThat(tasks.calls()).containsExactly("nightly " + NOON, "nightly " + NOON);
    }

    @Test
    void advanceRunsEachDueTimeInOrderWithTheClockAtThatTime() {
        test.restartAt(NOON);
        jobs.pause("sharded");

        assertThat(test.advance(Duration.ofHours(16))).hasSize(5);

        assertThat(tasks.calls())
                .containsExactly(
                        "rate 2020-01-01T12:00:00Z",
                        "delay 2020-01-01T12:10:00Z",
                        "rate 2020-01-01T20:00:00Z",
                        "nightly 2020-01-02T02:00:00Z",
                        "rate 2020-01-02T04:00:00Z");
        assertThat(test.advance(Duration.ofMinutes(1))).isEmpty();
        assertThat(test.clock().instant()).isEqualTo("2020-01-02T04:01:00Z");
    }

    @Test
    void jobWithShardsRunsOnEachShard() {
        assertThat(test.run("sharded")).extracting(JobRecord::shard).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(test.advance(Duration.ZERO))
                .filteredOn(record -> record.job().equals("sharded"))
                .hasSize(3);
    }

    @Test
    void exceptionIsThrownUnchangedAndItsRetryWaitsForTheClock() {
        IOException failure = new IOException("no mail server");
        extra(JobOptions.defaults().withRetries(1), run -> {
            if (run.isManual() && run.attempt() == 1) {
                throw failure;
            }
        });

        assertThatThrownBy(() -> test.run("extra")).isSameAs(failure);

        assertThat(test.advance(Duration.ofSeconds(9)))
                .noneMatch(record -> record.job().equals("extra"));
        assertThat(test.advance(Duration.ofSeconds(1)))
                .extracting(JobRecord::job, JobRecord::attempt, JobRecord::outcome)
                .contains(tuple("extra", 2, JobOutcome.SUCCEEDED));
    }

    @Test
    void advanceStopsAtAFailure() {
        test.restartAt(NOON);
        Instant second = NOON.plusSeconds(3_600);
        extra(JobOptions.defaults(), run -> assertThat(run.due()).isNotEqualTo(second));

        assertThatThrownBy(() -> test.advance(Duration.ofDays(1))).hasMessageContaining("not to be equal");
        assertThat(test.clock().instant()).isEqualTo(second);
    }

    @Test
    void failureWithoutAnExceptionIsThrownToo() {
        extra(JobOptions.defaults().withTimeLimit(Duration.ofMillis(1)), run -> new CountDownLatch(1).await());

        assertThatThrownBy(() -> test.run("extra")).hasMessageContaining("Job 'extra' has ended as TIMED_OUT");
    }

    @Test
    void failureOfARunThatTheApplicationTriggeredFailsTheTestAtItsEnd() throws NoSuchMethodException {
        extra(JobOptions.defaults(), run -> {
            throw new IllegalStateException("unseen");
        });
        TestContextManager framework = new TestContextManager(SyncTestJobsTest.class);
        framework.getTestContext().getApplicationContext();
        var method = Object.class.getMethod("toString");

        jobs.trigger("extra");

        assertThatThrownBy(() -> framework.afterTestExecution(this, method, null))
                .hasMessage("unseen");
    }

    @Test
    void waitIsBoundedAndNamesTheJob() {
        CountDownLatch end = new CountDownLatch(1);
        extra(JobOptions.defaults(), run -> end.await());
        test.awaitIdle();
        jobs.trigger("extra");
        try {
            assertThatThrownBy(() -> test.withTimeout(Duration.ofMillis(50)).run("extra"))
                    .hasMessageContaining("within 50 ms: job 'extra' is still running");
        } finally {
            end.countDown();
        }
    }

    @Test
    void advanceOverTooManyDueTimesNamesTheFrequentJob() {
        jobs.schedule("extra", JobSchedule.fixedRate(Duration.ofSeconds(1)), run -> {});

        assertThatThrownBy(() -> test.advance(Duration.ofDays(365), 20))
                .hasMessageContainingAll("20 due times", "job 'extra' is due again");
    }

    @Test
    void resetForgetsAFailure() {
        extra(JobOptions.defaults(), run -> {
            throw new IllegalStateException();
        });
        jobs.trigger("extra");

        store.reset();

        assertThat(test.run("rate")).hasSize(1);
    }

    @Test
    void invalidArgumentsAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> test.run("nighty"))
                .withMessageContaining("its jobs are [delay, nightly, rate, sharded]");
        assertThatIllegalArgumentException().isThrownBy(() -> test.advance(Duration.ofSeconds(-1)));
    }

    @Test
    void disabledJobsAreRefusedInsteadOfNotRunning() {
        new ApplicationContextRunner()
                .withUserConfiguration(Annotated.class)
                .withPropertyValues("sync.jobs.enabled=false")
                .run(context -> {
                    context.getBean(SyncJobs.class).schedule("extra", HOURLY, run -> {});
                    context.getBean(SyncTestStore.class).reset();

                    assertThatIllegalStateException()
                            .isThrownBy(
                                    () -> context.getBean(SyncTestJobs.class).advance(Duration.ZERO))
                            .withMessageContaining("sync.jobs.enabled=true");
                });
    }

    private void extra(JobOptions options, JobTask task) {
        jobs.schedule("extra", HOURLY, options, task);
    }

    @AutoConfigureSync
    static class Annotated {}

    @Configuration(proxyBeanMethods = false)
    static class App {

        @Bean
        Tasks tasks(SyncTestJobs test) {
            return new Tasks(test.clock());
        }
    }

    static class Tasks {

        private final List<String> calls = new CopyOnWriteArrayList<>();
        private final Clock clock;

        Tasks(Clock clock) {
            this.clock = clock;
        }

        List<String> calls() {
            return calls;
        }

        @SyncJob(name = "rate", fixedRateString = "8h")
        void rate(JobRun run) {
            note(run);
        }

        @SyncJob(name = "delay", fixedDelayString = "1d", initialDelayString = "10m")
        void delay(JobRun run) {
            note(run);
        }

        @SyncJob(name = "nightly", cron = "0 0 2 * * *", zone = "UTC")
        void nightly(JobRun run) {
            note(run);
        }

        @SyncJob(name = "sharded", fixedRateString = "1d")
        @EachShard("tenants")
        void sharded() {}

        private void note(JobRun run) {
            calls.add(run.job() + " " + clock.instant());
        }
    }
}
