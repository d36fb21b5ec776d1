package io.distsync.boot.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.job.JobStatus;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Clock;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** {@code @Scheduled} takes its default zone from the clock of its scheduler, and a job from the JVM. */
@SlowTest
class SchedulerZoneTest {

    private static final ZoneId OTHER_ZONE = ZoneOffset.ofTotalSeconds(
            (ZoneId.systemDefault().getRules().getOffset(JobApplications.START).getTotalSeconds() + 9 * 3600)
                    % (12 * 3600));

    static class Jobs {

        @SyncJob(name = "daily", cron = "0 0 2 * * *")
        void daily() {}

        @SyncJob(name = "zoned", cron = "0 0 2 * * *", zone = "Europe/Berlin")
        void zoned() {}

        @SyncJob(name = "hourly", cron = "0 15 * * * *")
        void hourly() {}

        @SyncJob(name = "periodic", fixedRateString = "1h", initialDelayString = "1h")
        void periodic() {}
    }

    @EnableScheduling
    static class Scheduling {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void jobWhoseDueTimesDifferFailsTheStart(boolean enablesScheduling) {
        assertThatThrownBy(() -> jobsOfStart(OTHER_ZONE, enablesScheduling))
                .isInstanceOfSatisfying(SyncConfigurationException.class, failure -> {
                    assertThat(failure).hasMessageContaining("Jobs.daily()");
                    assertThat(failure.action()).contains("sync.jobs.zone=" + OTHER_ZONE);
                });
    }

    @Test
    void declaredZoneAndTheUsualClockStart() {
        assertThat(jobsOfStart(OTHER_ZONE, true, "sync.jobs.zone=UTC")).hasSize(4);
        assertThat(jobsOfStart(ZoneId.systemDefault(), true)).hasSize(4);
    }

    private List<JobStatus> jobsOfStart(ZoneId zone, boolean enablesScheduling, String... properties) {
        try (JobApplications applications = new JobApplications()) {
            var started = applications.start(
                    context -> {
                        context.register(enablesScheduling ? Scheduling.class : Object.class, Jobs.class);
                        context.registerBean(ThreadPoolTaskScheduler.class, () -> {
                            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
                            scheduler.setClock(Clock.system(zone));
                            return scheduler;
                        });
                    },
                    properties);
            return JobApplications.jobs(started).status();
        }
    }
}
