package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.backup.SyncBackupAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.job.JobRun;
import io.distsync.job.SyncJobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the example in docs/operations/backup.md. */
class BackupExamplesTest {

    static class NightlyBackup {

        private final SyncBackups backups;
        private final Path folder;

        NightlyBackup(SyncBackups backups, Path folder) {
            this.backups = backups;
            this.folder = folder;
        }

        @SyncJob(name = "backup", cron = "0 0 2 * * *", zone = "UTC")
        void backUp(JobRun run) throws IOException {
            backups.backUp(folder.resolve("shop-" + run.due().getEpochSecond() + ".backup"));
        }
    }

    @Test
    void jobWritesAValidFile(@TempDir Path folder) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class,
                        SyncJobsAutoConfiguration.class,
                        SyncBackupAutoConfiguration.class))
                .withPropertyValues("sync.mode=local", "spring.application.name=shop")
                .withBean(Path.class, () -> folder)
                .withBean(NightlyBackup.class)
                .run(context -> {
                    context.getBean(SyncService.class).send(Topic.of("greeting", String.class), "hello");
                    SyncJobs jobs = context.getBean(SyncJobs.class);
                    await().until(() -> !jobs.fetchStatus().isEmpty());
                    Path file = folder.resolve("shop-" + jobs.trigger("backup").getEpochSecond() + ".backup");
                    await().until(() -> Files.exists(file));
                    assertThat(SyncBackups.verify(file).entries()).isPositive();
                });
    }
}
