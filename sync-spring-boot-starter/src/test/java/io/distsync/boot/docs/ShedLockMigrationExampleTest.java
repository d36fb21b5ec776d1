package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.job.SyncJobs;
import io.distsync.testsupport.tier.SlowTest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the example of docs/operations/migration.md that keeps the lock of ShedLock. */
@SlowTest
class ShedLockMigrationExampleTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    interface Reports {
        void write();
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Reporting {

        private final Reports reports;

        Reporting(Reports reports) {
            this.reports = reports;
        }

        @SyncJob(name = "report", cron = "0 0 2 * * *", zone = "Europe/Berlin")
        @SchedulerLock(name = "report", lockAtLeastFor = "1m")
        void writeReport() {
            reports.write();
        }
    }

    @Test
    void callOfAnOldNodeDoesNotRepeatTheRun() {
        AtomicInteger written = new AtomicInteger();
        ApplicationContextRunner node = nodes.contexts()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class, SyncLockAutoConfiguration.class, SyncJobsAutoConfiguration.class))
                .withBean(Reports.class, () -> written::incrementAndGet)
                .withUserConfiguration(Reporting.class);
        node.run(context -> {
            context.getBean(SyncJobs.class).trigger("report");
            eventually().until(() -> written.get() == 1);

            node.run(other -> other.getBean(Reporting.class).writeReport());

            assertThat(written).hasValue(1);
        });
    }

    static class CalledDirectly {

        private final Reports reports;

        CalledDirectly(Reports reports) {
            this.reports = reports;
        }

        @SyncJob(name = "report", cron = "0 0 2 * * *", zone = "Europe/Berlin")
        @SyncLocked(name = "report", onBusy = OnBusy.SKIP)
        void writeReport() {
            reports.write();
        }
    }

    @Test
    void directCallDoesNotOverlapWithTheJob() {
        AtomicInteger started = new AtomicInteger();
        CompletableFuture<Void> written = new CompletableFuture<>();
        nodes.contexts()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class, SyncLockAutoConfiguration.class, SyncJobsAutoConfiguration.class))
                .withBean(Reports.class, () -> () -> {
                    if (started.incrementAndGet() == 1) {
                        written.join();
                    }
                })
                .withUserConfiguration(CalledDirectly.class)
                .run(context -> {
                    context.getBean(SyncJobs.class).trigger("report");
                    eventually().until(() -> started.get() == 1);

                    context.getBean(CalledDirectly.class).writeReport();

                    written.complete(null);
                    assertThat(started).hasValue(1);
                });
    }
}
