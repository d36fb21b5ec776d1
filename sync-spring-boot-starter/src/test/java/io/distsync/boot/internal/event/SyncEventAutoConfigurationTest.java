package io.distsync.boot.internal.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.SyncFlux;
import io.distsync.boot.autoconfigure.DeclaringBackend;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.StatusSection.Level;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.boot.internal.metrics.DocumentedMeters;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.boot.test.SyncTestStore;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.event.RecordedEvent;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

class SyncEventAutoConfigurationTest {

    private final ApplicationContextRunner withoutEvents = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncEventAutoConfiguration.class))
            .withPropertyValues("management.endpoints.web.exposure.include=syncprojections", "sync.timeout=30s");
    private final ApplicationContextRunner runner = withoutEvents.withUserConfiguration(Numbers.class);

    static class Numbers {

        final MemoryReadModel<String, Integer> sum =
                MemoryReadModel.of(() -> 0, (total, event) -> total + Integer.parseInt(event.data()));
        private final EventStore<String> store;

        Numbers(SyncService service) {
            store = EventStore.builder(
                            service, "numbers", EventTypes.of(String.class).with("number", String.class))
                    .maxBytes(10_000)
                    .build();
        }

        @Bean
        EventStore<String> store() {
            return store;
        }

        @Bean
        Projection projection() {
            return store.projection("sum", sum, FailurePolicy.STOP, Duration.ZERO);
        }

        void append(String... texts) {
            store.append("a", Expected.any(), List.of(texts));
        }
    }

    @Test
    void applicationWithoutEventStoreGetsNoBean() {
        withoutEvents.run(context ->
                assertThat(context).doesNotHaveBean(ProjectionsSection.class).doesNotHaveBean(EventMeters.class));
    }

    @Test
    void healthAndMetersShowFailedEventUntilEndpointSkipsIt() {
        runner.run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(EventMeters.class).bindTo(registry);
            ProjectionsSection section = context.getBean(ProjectionsSection.class);
            context.getBean(Numbers.class).append("1", "secret", "2");

            eventually()
                    .until(() -> registry.get("sync.projection.state")
                                            .tag("state", "failed")
                                            .gauge()
                                            .value()
                                    == 1
                            && registry.get("sync.projection.lag").gauge().value() == 1);
            assertThat(section.health().level()).isEqualTo(Level.DEGRADED);
            assertThat(section.health() + " " + section.describe(10))
                    .contains("event 2 of stream 'a'")
                    .doesNotContain("secret", "warning");
            context.getBean(SyncProjectionsEndpoint.class).command("numbers", "sum", "skip");

            eventually().until(() -> registry.get("sync.projection.lag").gauge().value() == 0);
            assertThat(section.health().level()).isEqualTo(Level.UP);
            assertThat(registry.get("sync.projection.skipped").gauge().value()).isEqualTo(1);
            DocumentedMeters.assertRegistered(registry, EventMeter.values());
        });
    }

    @Test
    void endpointStopsRebuildsAndResumes() {
        runner.run(context -> {
            SyncProjectionsEndpoint endpoint = context.getBean(SyncProjectionsEndpoint.class);
            Callable<ProjectionStatus> status = () -> endpoint.projections().get(0);

            endpoint.command("numbers", "sum", "stop");
            eventually().until(status, now -> now.state() == State.STOPPED);
            eventually().until(status, now -> now.active().number() == 1);
            endpoint.command("numbers", "sum", "rebuild");
            eventually().until(status, now -> now.rebuild() != null);
            endpoint.command("numbers", "sum", "cancel-rebuild");
            eventually().until(status, now -> now.rebuild() == null);
            endpoint.command("numbers", "sum", "rebuild");
            endpoint.command("numbers", "sum", "resume");
            eventually()
                    .until(
                            status,
                            now -> now.state() == State.RUNNING && now.active().number() == 3);

            assertThatThrownBy(() -> endpoint.command("other", "sum", "stop"))
                    .hasMessage("event store 'other' has no projection 'sum'");
            assertThatThrownBy(() -> endpoint.command("numbers", "sum", "halt")).hasMessageContaining("but is 'halt'");
            assertThatThrownBy(() -> endpoint.command("numbers", "sum", "skip"))
                    .isInstanceOf(InvalidEndpointRequestException.class);
        });
    }

    @Test
    void endpointRebuildsAfterTrimOnlyIfCallerAcceptsLoss() {
        withoutEvents.run(context -> {
            Numbers numbers = new Numbers(context.getBean(SyncService.class));
            try (EventStore<String> store = numbers.store()) {
                numbers.append("1");
                store.trim(store.position());
                Projection projection = numbers.projection().start(context.getBean(SyncElections.class));
                SyncProjectionsEndpoint endpoint = new SyncProjectionsEndpoint(() -> Stream.of(projection));

                assertThatThrownBy(() -> endpoint.command("numbers", "sum", "rebuild"))
                        .isInstanceOf(InvalidEndpointRequestException.class)
                        .hasMessageContaining("rebuild-accepting-loss");
                endpoint.command("numbers", "sum", "rebuild-accepting-loss");

                eventually().until(() -> projection.status().active().number() == 2);
            }
        });
    }

    @Test
    void healthWarnsOfNearlyFullEventStore() {
        runner.run(context -> {
            context.getBean(Numbers.class).append("0".repeat(9_000));

            assertThat(eventually()
                            .until(
                                    context.getBean(ProjectionsSection.class)::health,
                                    health -> health.level() == Level.DEGRADED)
                            .details())
                    .containsOnlyKeys("numbers/sum", "nearlyFull");
        });
    }

    @Test
    void healthWarnsIfAnyBackendDeclaresLossesInAFailover() {
        runner.withBean(
                        SyncBackend.class,
                        () -> new DeclaringBackend(
                                "other", Map.of(BackendInfo.FAILOVER_LOSES, "commits without a quorum")))
                .run(context -> assertThat(context.getBean(ProjectionsSection.class)
                                .health()
                                .details()
                                .get("warning"))
                        .isEqualTo("Events are at risk: a failover can lose commits without a quorum"));
    }

    @Test
    void resetOfTestStoreEmptiesReadModels() {
        runner.withConfiguration(AutoConfigurations.of(SyncTestAutoConfiguration.class))
                .run(context -> {
                    Numbers numbers = context.getBean(Numbers.class);
                    numbers.append("1", "2");
                    eventually().until(() -> numbers.sum.state() == 3);

                    context.getBean(SyncTestStore.class).reset();

                    assertThat(numbers.sum.state()).isZero();
                    numbers.append("5");
                    eventually().until(() -> numbers.sum.state() == 5);
                    assertThat(SyncFlux.events(numbers.store(), "a", 0)
                                    .map(RecordedEvent::data)
                                    .blockFirst(BOUND))
                            .isEqualTo("5");
                });
    }
}
