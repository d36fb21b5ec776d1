package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.internal.config.ConfigApplications.App;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

@SlowTest
class LiveScheduleTest extends ConfigApplications {

    @ImportAutoConfiguration(SyncJobsAutoConfiguration.class)
    static class Reports {

        @SyncJob(name = "report", cron = "${app.cron:-}", zone = "${app.zone:UTC}")
        @SyncJob(name = "draft", fixedRateString = "${app.rate:-}")
        void write() {}
    }

    @Test
    @DisplayName("G15: the schedule of a job follows live changes, also to and from the dash")
    void scheduleFollowsLiveChanges() {
        App app =
                start(application(Reports.class).properties("spring.config.import=sync:", "sync.config.prefixes=app"));
        SyncJobs jobs = app.bean(SyncJobs.class);

        app.set("app.cron=@yearly");
        assertThat(schedules(jobs)).containsExactly("cron @yearly in UTC");

        app.set("app.cron=@monthly", "app.zone=Asia/Tokyo");
        assertThatThrownBy(() -> app.set("app.cron=0 0 24 * * *")).hasMessageContaining("app.cron");
        assertThat(schedules(jobs)).containsExactly("cron @monthly in Asia/Tokyo");

        app.set("app.cron=-", "app.rate=1d");
        assertThat(schedules(jobs)).singleElement().asString().startsWith("fixed rate");
        assertThat(jobs.history("draft")).extracting(JobRecord::outcome).containsExactly(JobOutcome.SUCCEEDED);
        assertThat(app.bean(LiveEnvironment.class).restartRequired()).isEmpty();
    }

    private static List<String> schedules(SyncJobs jobs) {
        jobs.whenIdle().join();
        return jobs.status().stream()
                .filter(JobStatus::local)
                .map(JobStatus::schedule)
                .toList();
    }
}
