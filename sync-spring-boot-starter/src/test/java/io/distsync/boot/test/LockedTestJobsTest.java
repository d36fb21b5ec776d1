package io.distsync.boot.test;

import static io.distsync.job.JobOutcome.SKIPPED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncLocked;
import io.distsync.job.JobRecord;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Runs jobs under the test clock whose methods keep the lock of old nodes. */
@SlowTest
class LockedTestJobsTest {

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withUserConfiguration(SyncTestJobsTest.Annotated.class);

    static class Work {

        private final AtomicInteger runs = new AtomicInteger();

        void run() {
            runs.incrementAndGet();
        }

        int runs() {
            return runs.get();
        }
    }

    static class Locked extends Work {

        @Override
        @SyncJob(name = "job", cron = "@hourly", zone = "UTC")
        @SyncLocked(name = "report", onBusy = OnBusy.SKIP, atLeastFor = "10m")
        void run() {
            super.run();
        }
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "30m")
    static class ShedLocked extends Work {

        @Override
        @SyncJob(name = "job", cron = "@hourly", zone = "UTC")
        @SchedulerLock(name = "report", lockAtLeastFor = "10m")
        void run() {
            super.run();
        }
    }

    private static SyncTestJobs jobs(ApplicationContext context) {
        SyncTestJobs jobs = context.getBean(SyncTestJobs.class);
        jobs.restartAt(Instant.parse("2030-01-01T00:10:00Z"));
        return jobs;
    }

    @ParameterizedTest
    @ValueSource(classes = {Locked.class, ShedLocked.class})
    void ownMinimumHoldNeitherSkipsNorBlocksARunButExcludesOtherCallers(Class<?> bean) {
        runner.withUserConfiguration(bean).run(context -> {
            SyncTestJobs jobs = jobs(context);

            assertThat(jobs.advance(Duration.ofHours(5)))
                    .extracting(JobRecord::outcome)
                    .hasSize(5)
                    .containsOnly(SUCCEEDED);
            jobs.run("job");
            context.getBean(Work.class).run();
            jobs.run("job");

            assertThat(context.getBean(Work.class).runs()).isEqualTo(7);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Locked.class, ShedLocked.class})
    void minimumHoldOfAnotherCallerSkipsTheRun(Class<?> bean) {
        runner.withUserConfiguration(bean).run(context -> {
            context.getBean(Work.class).run();

            assertThat(jobs(context).advance(Duration.ofHours(1)))
                    .extracting(JobRecord::outcome)
                    .containsExactly(SKIPPED);
        });
    }

    @Test
    void minimumHoldInAProviderOfTheApplicationFailsTheTest() {
        AtomicBoolean held = new AtomicBoolean();
        LockProvider provider = configuration -> held.getAndSet(true) ? Optional.empty() : Optional.of(() -> {});

        runner.withUserConfiguration(ShedLocked.class)
                .withBean(LockProvider.class, () -> provider)
                .run(context -> {
                    SyncTestJobs jobs = jobs(context);

                    assertThatIllegalStateException()
                            .isThrownBy(() -> jobs.advance(Duration.ofHours(5)))
                            .withMessageContainingAll("ShedLocked.run()", "LockProvider", "lockAtLeastFor");
                    assertThatIllegalStateException().isThrownBy(() -> jobs.run("job"));
                    assertThat(context.getBean(Work.class).runs()).isOne();
                });
    }
}
