package io.distsync.boot.docs;

import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.distsync.boot.EachShard;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.job.JobOptions;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import io.distsync.job.SyncJobs;
import io.distsync.testsupport.tier.SlowTest;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Runs the examples of {@link SyncJob} in docs/recipes/jobs.md. */
@SlowTest
class SyncJobExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    static class Invoices {

        final List<Object> sent = new CopyOnWriteArrayList<>();

        void sendUpTo(Instant due) {
            sent.add(due);
        }

        void remind(int shard) {
            sent.add(shard);
        }
    }

    static class Billing {

        private final Invoices invoices;
        private final SyncShardGroups groups;
        private final JdbcTemplate jdbc;

        Billing(Invoices invoices, SyncShardGroups groups, JdbcTemplate jdbc) {
            this.invoices = invoices;
            this.groups = groups;
            this.jdbc = jdbc;
        }

        @SyncJob(name = "invoices", cron = "0 30 2 * * *", zone = "Europe/Berlin")
        void sendInvoices(JobRun run) {
            invoices.sendUpTo(run.due());
        }

        @SyncJob(name = "reminders", fixedDelayString = "${reminders.delay:10m}", retries = 3, timeLimit = "5m")
        @EachShard("tenants")
        void sendReminders() {
            invoices.remind(groups.current().index());
        }

        @SyncJob(name = "interest", cron = "@daily", zone = "UTC", catchUp = JobOptions.ALL, retries = 10)
        @Transactional
        void bookInterest(JobRun run) {
            jdbc.update("INSERT INTO interest (due) VALUES (?)", Timestamp.from(run.due()));
        }
    }

    @Test
    void annotatedMethodsRun() {
        nodes.contexts()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class,
                        SyncShardsAutoConfiguration.class,
                        SyncJobsAutoConfiguration.class))
                .withPropertyValues("sync.shards.groups.tenants.count=2")
                .withBean(JdbcTemplate.class, () -> mock(JdbcTemplate.class))
                .withUserConfiguration(Invoices.class, Billing.class)
                .run(context -> {
                    SyncJobs jobs = context.getBean(SyncJobs.class);
                    Instant due = jobs.trigger("invoices");
                    jobs.trigger("interest");

                    eventually().untilAsserted(() -> {
                        assertThat(context.getBean(Invoices.class).sent).contains(due, 0, 1);
                        assertThat(jobs.history("interest"))
                                .extracting(JobRecord::outcome)
                                .contains(SUCCEEDED);
                    });
                    nodes.contexts()
                            .withConfiguration(
                                    AutoConfigurations.of(SyncAutoConfiguration.class, SyncJobsAutoConfiguration.class))
                            .run(other -> assertThat(
                                            other.getBean(SyncJobs.class).history("interest"))
                                    .extracting(JobRecord::outcome)
                                    .contains(SUCCEEDED));
                });
    }

    @Test
    void triggeredJobReceivesTheTimeOfTheRequest() {
        try (LoggedWork sent = new LoggedWork(InvoiceJob.class)) {
            nodes.contexts()
                    .withConfiguration(
                            AutoConfigurations.of(SyncAutoConfiguration.class, SyncJobsAutoConfiguration.class))
                    .withBean(InvoiceJob.class)
                    .run(context -> {
                        SyncJobs jobs = context.getBean(SyncJobs.class);
                        jobs.pause("invoices");
                        Instant due = jobs.trigger("invoices");
                        jobs.resume("invoices");
                        List<JobRecord> history = jobs.history("invoices");

                        assertThat(history).noneMatch(item -> item.outcome().isFailure());
                        eventually().until(() -> sent.lines().contains("Sending the invoices up to " + due));
                    });
        }
    }
}
