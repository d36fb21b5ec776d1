package io.distsync.boot.autoconfigure.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncJob;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class QuartzWeekdaysTest {

    static class Jobs {

        @SyncJob(name = "quartz", cron = "0 0 9 ? * 2-6")
        void quartz() {}

        @SyncJob(name = "named", cron = "0 0 9 ? * FRI#3")
        void named() {}

        @SyncJob(name = "spring", cron = "0 0 9 * * 1-5")
        void spring() {}

        @SyncJob(name = "macro", cron = "@weekly")
        void macro() {}
    }

    @Test
    void onlyNumberedDaysInTheSyntaxOfQuartzAreReported(CapturedOutput output) {
        try (JobApplications applications = new JobApplications()) {
            applications.start(Jobs.class);
        }

        assertThat(output).containsOnlyOnce("Quartz counts").contains("Jobs.quartz()");
    }
}
