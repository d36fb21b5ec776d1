package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.backup.SyncBackupAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.job.SyncJobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the example in docs/operations/backup.md. */
class BackupExamplesTest {

    @AutoClose
    private final ExampleNodes original = new ExampleNodes();

    @AutoClose
    private final ExampleNodes restored = new ExampleNodes();

    static class NightlyBackup {

        private final SyncBackups backups;
        private final Path folder;

        NightlyBackup(SyncBackups backups, Path folder) {
            this.backups = backups;
            this.folder = folder;
        }

        @SyncJob(name = "backup", cron = "0 0 2 * * *", zone = "UTC")
        void backUp() throws IOException {
            backups.backUp(folder.resolve("shop-" + Instant.now().toEpochMilli() + ".backup"));
        }
    }

    @Test
    void jobThatRepeatsAfterARestoreKeepsTheRestoredFile(@TempDir Path folder) throws IOException {
        ApplicationContextRunner node = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class,
                        SyncJobsAutoConfiguration.class,
                        SyncBackupAutoConfiguration.class))
                .withPropertyValues("spring.application.name=shop")
                .withBean(Path.class, () -> folder)
                .withBean(NightlyBackup.class);
        node.withBean(SyncBackend.class, original::connect).run(context -> {
            original.node().send(Topic.of("greeting", String.class), "hello");
            SyncJobs jobs = context.getBean(SyncJobs.class);
            eventually().until(() -> !jobs.fetchStatus().isEmpty());
            var unused = jobs.trigger("backup");
            eventually().until(() -> !jobs.history("backup").isEmpty());
        });
        Path file = backupsIn(folder).get(0);
        BackupSummary first = SyncBackups.verify(file);
        assertThat(first.entries()).isPositive();

        node.withBean(SyncBackend.class, restored::connect)
                .withPropertyValues("sync.restore.file=" + file, "sync.restore.lease-wait=0s")
                .run(context -> eventually().until(() -> backupsIn(folder).size() == 2));

        assertThat(SyncBackups.verify(file)).isEqualTo(first);
        assertThat(restored.node()
                        .fetchLatest(Topic.of("greeting", String.class))
                        .orElseThrow()
                        .value())
                .isEqualTo("hello");
    }

    private static List<Path> backupsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".backup")).toList();
        }
    }
}
