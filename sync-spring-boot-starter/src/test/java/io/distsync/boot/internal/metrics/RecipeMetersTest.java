package io.distsync.boot.internal.metrics;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.endpoint.SyncEndpointAutoConfiguration;
import io.distsync.boot.autoconfigure.metrics.SyncMetricsAutoConfiguration;
import io.distsync.boot.internal.endpoint.SyncEndpoint;
import io.distsync.election.SyncElections;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.tier.SlowTest;
import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.MeterNotFoundException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class RecipeMetersTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncElectionAutoConfiguration.class,
                    SyncMetricsAutoConfiguration.class))
            .withBean(MeterRegistry.class, () -> meters);

    @Test
    void permitsAreMeasuredApartFromLocks() {
        runner.run(context -> {
            Permit permit = context.getBean(SyncSemaphores.class)
                    .semaphore("exports", 2)
                    .tryAcquire(BOUND)
                    .orElseThrow();
            assertThat(gauge("sync.semaphores.held")).isEqualTo(1);
            assertThat(gauge("sync.locks.held")).isZero();
            permit.close();
            eventually().untilAsserted(() -> {
                assertThat(gauge("sync.semaphores.held")).isZero();
                assertThat(meters.get("sync.semaphores.acquire")
                                .tag("outcome", "granted")
                                .timer()
                                .count())
                        .isEqualTo(1);
                assertThat(meters.get("sync.semaphores.hold").timer().count()).isEqualTo(1);
            });
        });
    }

    @Test
    void leadershipIsGaugedAndItsTermsAreCounted(CapturedOutput output) {
        runner.withBean(Importer.class).run(context -> {
            eventually()
                    .ignoreException(MeterNotFoundException.class)
                    .untilAsserted(() -> assertThat(gauge("sync.leader", "election", "importer"))
                            .isEqualTo(1));
            context.getSourceApplicationContext().stop();
            assertThat(gauge("sync.leader", "election", "importer")).isZero();
            context.getSourceApplicationContext().start();
            eventually().untilAsserted(() -> {
                assertThat(meters.get("sync.leader.changes")
                                .tag("election", "importer")
                                .counter()
                                .count())
                        .isEqualTo(2);
                assertThat(gauge("sync.leader", "election", "importer")).isEqualTo(1);
            });
            assertThat(output).doesNotContain("already registered");
        });
    }

    @Test
    void registrationsAreGaugedByStatus() {
        runner.run(context -> {
            context.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(meters));
            Registration registration =
                    context.getBean(SyncRegistry.class).register(ServiceInstance.of("orders", "10.0.0.7", 8080));
            assertThat(gauge("sync.registrations", "status", "registered")).isEqualTo(1);
            assertThat(gauge("sync.registrations", "status", "retrying")).isZero();
            registration.close();
            eventually()
                    .untilAsserted(() -> assertThat(gauge("sync.registrations", "status", "registered"))
                            .isZero());
        });
    }

    @Test
    void gaugesCountInstancesOfSubscribedServices() {
        runner.withPropertyValues("sync.metrics.max-topics=1").run(context -> {
            SyncRegistry registry = context.getBean(SyncRegistry.class);
            registry.register(ServiceInstance.of("orders", "10.0.0.7", 8080));
            assertThat(instances("orders", "up")).isNaN();
            registry.instances("orders");
            registry.instances("users");
            Registration draining = registry.register(ServiceInstance.of("orders", "10.0.0.8", 8080));
            draining.drain();

            eventually().untilAsserted(() -> {
                assertThat(instances("orders", "up")).isEqualTo(1);
                assertThat(instances("orders", "draining")).isEqualTo(1);
                assertThat(instances("orders", "down")).isZero();
            });
            assertThat(meters.find("sync.registry.instances").gauges()).hasSize(3);
            draining.close();
            eventually()
                    .untilAsserted(
                            () -> assertThat(instances("orders", "draining")).isZero());
        });
    }

    @Test
    @Timeout(60)
    @DisplayName("F75: meters and the endpoint do not wait for a view")
    void monitoringDoesNotWaitForAView() {
        SyncBackend silent = mock(SyncBackend.class, delegatesTo(LocalSyncBackend.create()));
        Subscription nothing = () -> {};
        doReturn(nothing).when(silent).follow(any(), any(), any(), any());
        runner.withConfiguration(AutoConfigurations.of(
                        EndpointAutoConfiguration.class,
                        SyncListenerAutoConfiguration.class,
                        SyncEndpointAutoConfiguration.class))
                .withPropertyValues("sync.timeout=1h", "management.endpoints.web.exposure.include=sync")
                .withBean(SyncBackend.class, () -> silent)
                .run(context -> {
                    context.getBean(SyncRegistry.class).instances("orders");
                    context.getBean(SyncElections.class).observe("importer");

                    meters.forEachMeter(meter -> meter.measure().forEach(Measurement::getValue));
                    var shown = context.getBean(SyncEndpoint.class).service(null, null);

                    assertThat(instances("orders", "up")).isNaN();
                    assertThat(shown.services()).hasSize(1);
                    assertThat(shown.elections()).hasSize(1);
                });
    }

    private double instances(String service, String status) {
        return gauge("sync.registry.instances", "service", service, "status", status);
    }

    private double gauge(String name, String... tags) {
        return meters.get(name).tags(tags).gauge().value();
    }

    static class Importer {

        @LeaderOnly("importer")
        void run() {}
    }
}
