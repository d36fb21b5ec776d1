package io.distsync.boot.autoconfigure.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.job.*;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class SyncJobTest {
    static class Jobs {
        @SyncJob(name = "a", cron = "@yearly")
        void run(JobRun run) {}
    }

    @Test
    void triggeredJobRuns() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncJobsAutoConfiguration.class))
                .withBean(Jobs.class)
                .run(context -> {
                    SyncJobs jobs = context.getBean(SyncJobs.class);
                    jobs.trigger("a");
                    jobs.whenIdle().join();
                    assertThat(jobs.history("a")).extracting(JobRecord::outcome).containsExactly(JobOutcome.SUCCEEDED);
                });
    }
}
