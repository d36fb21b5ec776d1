package io.distsync.boot.autoconfigure.job;

import static io.distsync.boot.autoconfigure.job.OtherNode.TIMEOUT;
import static io.distsync.boot.autoconfigure.job.OtherNode.TOMORROW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.endpoint.SyncEndpointAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthIndicator;
import io.distsync.boot.autoconfigure.job.JobDescriptors.HistoryItem;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.SyncJobs;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

class SyncJobsActuatorAutoConfigurationTest {

    private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncJobsAutoConfiguration.class,
                    SyncJobsActuatorAutoConfiguration.class,
                    SyncHealthAutoConfiguration.class))
            .withInitializer(
                    context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
            .withPropertyValues("management.endpoints.web.exposure.include=syncjobs");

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

            await().atMost(TIMEOUT).until(() -> health(context).toString().contains("ahead of that of the store"));
            assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
            assertThat(read(context)).contains("ahead of that of the store");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "endpoint.sync.access=unrestricted, READ",
        "endpoints.access.default=unrestricted, READ",
        "endpoint.syncjobs.access=read-only, READ",
        "endpoint.syncjobs.access=unrestricted endpoints.access.max-permitted=read-only, READ",
        "endpoint.syncjobs.access=unrestricted, READ WRITE",
        "endpoint.syncjobs.access=none, ''"
    })
    @ExtendWith(OutputCaptureExtension.class)
    void onlyItsOwnPropertyOpensTheCommands(String settings, String operations, CapturedOutput output) {
        runner.withConfiguration(AutoConfigurations.of(
                        EndpointAutoConfiguration.class,
                        WebEndpointAutoConfiguration.class,
                        SyncEndpointAutoConfiguration.class))
                .withPropertyValues(Stream.of(settings.split(" "))
                        .map(setting -> "management." + setting)
                        .toArray(String[]::new))
                .run(context -> assertThat(String.join(
                                " ",
                                context.getBean(WebEndpointsSupplier.class).getEndpoints().stream()
                                        .flatMap(endpoint -> endpoint.getOperations().stream())
                                        .map(operation -> operation.getType().name())
                                        .sorted()
                                        .toList()))
                        .isEqualTo(operations));

        assertThat(output).doesNotContain("opens the write operations");
    }

    @ParameterizedTest
    @CsvSource({"always, true", "when-authorized, false"})
    void showValuesRevealsTheMessage(String setting, boolean shown) {
        runner.withPropertyValues("management.endpoint.syncjobs.show-values=" + setting)
                .run(context -> {
                    failOnce(context.getBean(SyncJobs.class));

                    assertThat(read(context).contains("card 4111")).isEqualTo(shown);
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

        assertThat(HistoryItem.of(record, false).detail()).isEqualTo(shown);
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

    private static String read(ApplicationContext context) {
        return String.valueOf(context.getBean(SyncJobsEndpoint.class)
                .read(SecurityContext.NONE, "invoices")
                .getBody());
    }
}
