package io.distsync.boot.internal.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.StatusSection.Level;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.boot.test.SyncTestStore;
import io.distsync.election.SyncElections;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionOptions;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;

@SlowTest
class EventHandlerBeanTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncEventAutoConfiguration.class))
            .withPropertyValues("management.endpoints.web.exposure.include=syncprojections", "sync.timeout=30s")
            .withUserConfiguration(Numbers.class);

    /** Appends 1 before the event store becomes a bean, and 2 before the handler does. */
    static class Numbers {

        final List<Integer> handled = new CopyOnWriteArrayList<>();
        private final EventStore<String> store;

        Numbers(SyncService service) {
            store = EventStore.open(
                    service, "numbers", EventTypes.of(String.class).with("number", String.class));
            append("1");
        }

        @Bean
        EventStore<String> store() {
            return store;
        }

        @Bean
        Version seed(EventStore<String> events) {
            return append("2");
        }

        @Bean
        EventHandler mail(EventStore<String> events, Version seed) {
            return events.blockingHandler(
                    "mail",
                    EventHandlerOptions.fromNow().withRetryTime(Duration.ZERO),
                    (event, token) -> handled.add(Integer.parseInt(event.data())));
        }

        Version append(String... texts) {
            return store.append("a", Expected.any(), List.of(texts)).position();
        }
    }

    private static List<Integer> handledAfter(ApplicationContext context, String text) {
        Numbers numbers = context.getBean(Numbers.class);
        assertThat(context.getBean(EventHandler.class).whenProcessed(numbers.append(text)))
                .succeedsWithin(BOUND);
        return numbers.handled;
    }

    @Test
    void newHandlerReceivesTheEventsOfBeansThatWereCreatedBeforeIt() {
        runner.run(context -> assertThat(handledAfter(context, "3")).containsExactly(2, 3));
    }

    @Test
    void handlerStopsAndContinuesWithTheContext() {
        runner.run(context -> {
            handledAfter(context, "3");

            context.stop();

            eventually()
                    .until(() -> context.getBean(EventHandler.class).status().state() == State.WAITING);
            context.start();
            assertThat(handledAfter(context, "4")).containsExactly(2, 3, 4);
        });
    }

    @Test
    void healthAndMetersShowFailedEventAndEndpointSkipsItButRefusesRebuild() {
        runner.run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(EventMeters.class).bindTo(registry);
            SyncProjectionsEndpoint endpoint = context.getBean(SyncProjectionsEndpoint.class);
            context.getBean(Numbers.class).append("no number");

            eventually()
                    .until(() -> registry.get("sync.projection.state")
                                    .tags("projection", "mail", "state", "failed")
                                    .gauge()
                                    .value()
                            == 1);
            assertThat(context.getBean(ProjectionsSection.class).health().level())
                    .isEqualTo(Level.DEGRADED);
            eventually()
                    .until(() -> registry.get("sync.projection.stalled").gauge().value() > 0);
            for (String command : List.of("rebuild", "rebuild-accepting-loss", "cancel-rebuild")) {
                assertThatThrownBy(() -> endpoint.command("numbers", "mail", command))
                        .isInstanceOf(InvalidEndpointRequestException.class)
                        .hasMessageContaining("never rebuilt");
            }
            endpoint.command("numbers", "mail", "skip");
            endpoint.command("numbers", "mail", "resume-accepting-loss");

            assertThat(handledAfter(context, "3")).containsExactly(2, 3);
        });
    }

    @Test
    void handlerContinuesAfterResetOfTestStore() {
        runner.withConfiguration(AutoConfigurations.of(SyncTestAutoConfiguration.class))
                .run(context -> {
                    handledAfter(context, "3").clear();

                    context.getBean(SyncTestStore.class).reset();

                    assertThat(handledAfter(context, "4")).containsExactly(4);
                });
    }

    static class Groups {
        final List<String> sent = new CopyOnWriteArrayList<>();

        @Bean
        List<EventHandler> list(EventStore<String> events) {
            return List.of(define(events, "list"));
        }

        @Bean
        Map<String, EventConsumer> map(EventStore<String> events) {
            return Map.of("a", define(events, "map"));
        }

        @Bean
        EventHandler[] array(EventStore<String> events) {
            return new EventHandler[] {define(events, "array")};
        }

        private EventHandler define(EventStore<String> events, String name) {
            return events.asyncHandler(
                    name,
                    EventHandlerOptions.fromNow(),
                    (event, token) -> Mono.fromRunnable(() -> sent.add(name + event.data()))
                            .toFuture());
        }
    }

    @Test
    void handlersInGroupsAreStartedAndAnyOtherIsReported() {
        runner.withUserConfiguration(Groups.class).run(context -> {
            eventually()
                    .untilAsserted(() -> assertThat(context.getBean(Groups.class).sent)
                            .containsExactlyInAnyOrder("list2", "map2", "array2"));
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(EventMeters.class).bindTo(registry);
            assertThat(registry.get("sync.projection.stalled").gauges()).hasSize(4);
            ProjectionsSection section = context.getBean(ProjectionsSection.class);
            assertThat(section.health().level()).isEqualTo(Level.UP);

            context.getBean(Numbers.class)
                    .store
                    .blockingHandler("forgotten", EventHandlerOptions.fromNow(), (event, token) -> {});

            assertThat(section.health().level()).isEqualTo(Level.DEGRADED);
            assertThat(section.health().toString()).contains("not started");
        });
    }

    @Test
    @DisplayName("Y2: a new version switches when the application is ready, and not after the timeout")
    void newVersionOfProjectionSwitchesWhenTheApplicationAcceptsTraffic() {
        runner.withBean("springApplicationArguments", Object.class)
                .withPropertyValues("sync.lifecycle.readiness-timeout=0s")
                .run(context -> {
                    eventually().until(context.getBean(Readiness.class)::isReadyOrTimedOut);
                    Numbers numbers = context.getBean(Numbers.class);
                    SyncElections elections = context.getBean(SyncElections.class);
                    MapReadModel<String, String> last = MapReadModel.of(
                            context.getBean(SyncService.class),
                            "last",
                            String.class,
                            event -> Set.of("a"),
                            (key, row, event) -> event.data());
                    try (Projection old = numbers.store.projection("last", last).start(elections)) {
                        assertThat(old.whenProcessed(numbers.append("3"))).succeedsWithin(BOUND);
                    }
                    Projection next = numbers.store
                            .projection(
                                    "last", last, ProjectionOptions.defaults().withVersion(2))
                            .start(elections);
                    for (String text : List.of("4", "5")) {
                        Version end = numbers.append(text);
                        eventually()
                                .until(
                                        next::status,
                                        status -> status.rebuild() != null
                                                && status.rebuild().checkpoint().equals(end));
                    }
                    assertThat(last.get("a")).contains("3");
                    assertThat(context.getBean(ProjectionsSection.class)
                                    .health()
                                    .toString())
                            .contains("DEGRADED", "ACCEPTING_TRAFFIC");

                    AvailabilityChangeEvent.publish(
                            context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);

                    eventually().untilAsserted(() -> assertThat(last.get("a")).contains("5"));
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("Y2: a handler waits for the runners, unless one of them waits for it")
    void handlerWaitsForReadiness(boolean awaited) {
        runner.withBean("springApplicationArguments", Object.class).run(context -> {
            Numbers numbers = context.getBean(Numbers.class);
            EventHandler bean = context.getBean(EventHandler.class);
            Version end = numbers.append("3");
            numbers.store
                    .blockingHandler("later", EventHandlerOptions.fromBeginning(), (event, token) -> {})
                    .start(context.getBean(SyncElections.class))
                    .whenProcessed(end)
                    .join();
            assertThat(bean.status().owner()).isNull();

            if (awaited) {
                bean.whenProcessed(end).join();
            } else {
                AvailabilityChangeEvent.publish(
                        context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
            }

            eventually().until(() -> bean.status().active().checkpoint().equals(end));
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    @DisplayName("V15: a stage that never completes is logged with its event, cancelled and parked")
    void hungStageFails(CapturedOutput output) {
        runner.run(context -> {
            Numbers numbers = context.getBean(Numbers.class);
            CompletableFuture<Void> never = new CompletableFuture<>();
            var options = EventHandlerOptions.fromNow()
                    .withFailurePolicy(FailurePolicy.PARK)
                    .withRetryTime(Duration.ZERO)
                    .withStallTime(Duration.ofSeconds(1));
            EventHandler handler = numbers.store
                    .asyncHandler("hung", options, (event, token) -> never)
                    .start(context.getBean(SyncElections.class));

            handler.whenProcessed(numbers.append("3")).join();

            assertThat(never).isCancelled();
            assertThat(handler.status().active().parked()).hasSize(1);
            assertThat(output).contains("no progress for 1 s in the call that began with event");
        });
    }
}
