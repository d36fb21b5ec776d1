package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.SyncJobs;
import io.distsync.testsupport.tier.SlowTest;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs a transactional job on H2, with and without the store of a test. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class InMemoryTransactionalJobsTest {

    @EnableTransactionManagement
    static class Application {

        @SyncJob(name = "job", cron = "0 0 0 29 2 MON")
        @Transactional
        void run() {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    throw new IllegalStateException("after the commit");
                }
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"true, SUCCEEDED", "false, FAILED"})
    void onlyTheStoreOfATestFinishesTheRunWithTheTransaction(
            boolean testStore, JobOutcome outcome, CapturedOutput output) {
        new ApplicationContextRunner()
                .withPropertyValues("sync.mode=local")
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class,
                        testStore ? SyncTestAutoConfiguration.class : SyncAutoConfiguration.class,
                        SyncAutoConfiguration.class,
                        SyncJobsAutoConfiguration.class,
                        SyncTransactionsAutoConfiguration.class))
                .withUserConfiguration(Application.class)
                .run(context -> {
                    SyncJobs jobs = context.getBean(SyncJobs.class);
                    jobs.trigger("job");
                    jobs.whenIdle().join();

                    assertThat(jobs.history("job"))
                            .extracting(JobRecord::outcome)
                            .containsExactly(outcome);
                    assertThat(output.getAll().contains("Job 'job' runs at least once"))
                            .isEqualTo(!testStore);
                });
    }
}
