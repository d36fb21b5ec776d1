package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.OtherNode.TOMORROW;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsActuatorAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.boot.internal.job.JobDescriptors.HistoryItem;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.SyncJobs;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class SyncJobsActuatorAutoConfigurationTest {

    private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncJobsAutoConfiguration.class,
                    SyncJobsActuatorAutoConfiguration.class,
                    SyncHealthAutoConfiguration.class))
            .withInitializer(
                    context -> context.getEnvironment().setConversionService(new ApplicationConversionService()));

    @Test
    void failingJobIsReportedButLeavesTheNodeUp() {
        runner.withBean(MeterRegistry.class, SimpleMeterRegistry::new).run(context -> {
            assertThat(health(context).getDetails()).doesNotContainKey("jobs");

            failOnce(context.getBean(SyncJobs.class));

            assertThat(health(context).getStatus()).isEqualTo(Status.UP);
            assertThat(health(context).toString()).contains("failing=[invoices]");
            assertThat(context.getBean(MeterRegistry.class)
                            .get("sync.jobs.attempts")
                            .tags("name", "invoices", "outcome", "failed")
                            .timer()
                            .count())
                    .isEqualTo(1);
        });
    }

    @Test
    void skewedClockDegradesTheNode() {
        SyncBackend backend = mock(SyncBackend.class, delegatesTo(LocalSyncBackend.create()));
        doReturn(CompletableFuture.completedFuture(Optional.of(Instant.parse("2001-01-01T00:00:00Z"))))
                .when(backend)
                .readClock();
        runner.withBean(SyncBackend.class, () -> backend).run(context -> {
            context.getBean(SyncJobs.class).schedule("invoices", TOMORROW, run -> {});

            eventually().until(() -> health(context).toString().contains("ahead of that of the store"));
            assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "FAILED, com.example.Billing$Declined: card 4111, com.example.Billing$Declined",
        "INTERRUPTED, java.io.IOException, java.io.IOException",
        "FAILED, jane.doe: card 4111, ******",
        "SKIPPED, com.example.Customer, ******",
        "LOST, the lease has expired, the lease has expired"
    })
    void textOfTheApplicationIsMasked(JobOutcome outcome, String detail, String shown) {
        Instant time = Instant.EPOCH;
        JobRecord record = new JobRecord("a", null, time, false, 1, "a", time, time, outcome, true, detail);

        assertThat(HistoryItem.of(record).detail()).isEqualTo(shown);
    }

    private static void failOnce(SyncJobs jobs) {
        jobs.schedule("invoices", TOMORROW, run -> {
            throw new IllegalStateException("card 4111");
        });
        jobs.trigger("invoices");
        OtherNode.awaitIdle(jobs);
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(SyncHealthIndicator.class).health();
    }
}
