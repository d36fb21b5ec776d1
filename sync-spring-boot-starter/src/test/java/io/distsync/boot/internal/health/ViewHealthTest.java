package io.distsync.boot.internal.health;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.HoldingBackend;
import io.distsync.boot.autoconfigure.ManualTime;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.endpoint.SyncEndpointAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.autoconfigure.metrics.SyncMetricsAutoConfiguration;
import io.distsync.boot.internal.endpoint.SyncEndpoint;
import io.distsync.internal.recipe.inventory.LossWatch;
import io.distsync.lock.SyncLocks;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests which views and subscriptions the reports of a node count, and what a report costs. */
class ViewHealthTest {

    private static final Topic<Count> COUNTS = Topic.of("counts", Count.class);
    private static final AtomicInteger DECODED = new AtomicInteger();

    private final ManualTime time = new ManualTime();
    private final HoldingBackend backend = new HoldingBackend();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncListenerAutoConfiguration.class,
                    SyncHealthAutoConfiguration.class,
                    SyncMetricsAutoConfiguration.class,
                    SyncEndpointAutoConfiguration.class))
            .withPropertyValues("management.endpoints.web.exposure.include=sync")
            .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
            .withBean(TimeSource.class, () -> time)
            .withBean(SyncBackend.class, () -> backend);

    record Count(int value) {}

    static class CountListener {
        @SyncListener(topic = "counts", id = "counts", autoStartup = "${method}")
        void changed(String key, @Nullable Count count) {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"method", "lambda", "replica", "entry", "keys", "log"})
    void undecodableEntryShowsInEachReport(String kind) {
        runner.withBean(CountListener.class)
                .withPropertyValues("method=" + kind.equals("method"))
                .run(context -> {
                    var counts = context.getBean(SyncService.class).map(COUNTS);
                    switch (kind) {
                        case "lambda" -> counts.follow(Scope.entries(), Version.ABSENT, changes -> {});
                        case "replica" -> counts.replica();
                        case "entry" -> counts.sync("key");
                        case "keys" -> counts.follow(Scope.keys(Set.of("key")), Version.ABSENT, changes -> {});
                        case "log" -> counts.follow(Scope.log(), Version.ABSENT, changes -> {});
                        default -> {}
                    }
                    assertThat(health(context).getStatus()).isEqualTo(Status.UP);

                    try (SyncService other = SyncService.builder(backend).build()) {
                        other.map(Topic.of("counts", String.class)).put("key", "no count");
                    }
                    time.advance(Duration.ofMinutes(1));

                    assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                    assertThat(health(context).getDetails())
                            .containsEntry("followedTopics", 1L)
                            .containsEntry("staleTopics", 1);
                    assertThat(context.getBean(SyncEndpoint.class)
                                    .service("counts", null)
                                    .topics())
                            .extracting(topic -> topic.feed().status())
                            .containsExactly("STALE");
                    assertThat(context.getBean(MeterRegistry.class)
                                    .get("sync.feed.state")
                                    .tags("topic", "counts", "state", "stale")
                                    .gauge()
                                    .value())
                            .isEqualTo(1);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"late", "loaded"})
    void subscriptionOfALockWaiterCountsOnlyOnceItIs(String state) {
        runner.run(context -> {
            try (SyncService other = SyncService.builder(backend).build();
                    SyncLocks otherLocks = SyncLocks.using(other)) {
                var held = otherLocks.tryLock("report", Duration.ZERO).orElseThrow();
                backend.hold();
                var waiting = context.getBean(SyncLocks.class).tryLockAsync("report", Duration.ofHours(1));
                eventually()
                        .untilAsserted(() -> assertThat(context.getBean(SyncService.class)
                                        .status()
                                        .topics())
                                .flatMap(topic -> topic.listeners())
                                .anyMatch(listener -> listener.name().contains("LockWaiter")));
                assertThat(health(context).getStatus()).isEqualTo(Status.UP);

                if (state.equals("late")) {
                    time.advance(Duration.ofSeconds(5));
                } else {
                    backend.release();
                    eventually()
                            .untilAsserted(() ->
                                    assertThat(health(context).getDetails()).containsEntry("followedTopics", 1L));
                    backend.held().forEach(listener -> listener.onState(FeedState.STALE));
                }

                assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                waiting.cancel(false);
                held.close();
            }
        });
    }

    /** A mutable value, which each reader receives as a newly decoded copy. */
    public static final class Document {

        private String text = "";

        public String getText() {
            return text;
        }

        public void setText(String text) {
            DECODED.incrementAndGet();
            this.text = text;
        }
    }

    @Test
    void healthMetersEndpointAndTheSearchForLostDataDecodeNoValue() {
        runner.run(context -> {
            SyncService service = context.getBean(SyncService.class);
            for (int i = 0; i < 100; i++) {
                Topic<Document> topic = Topic.of("document:" + i, Document.class);
                service.send(topic, new Document());
                var unused = service.sync(topic).get();
            }
            int before = DECODED.get();

            assertThat(health(context).getDetails()).containsEntry("followedTopics", 100L);
            try (var watch = new LossWatch(service, "node", time, Scheduler.threaded("loss-watch"))) {
                assertThat(watch.check()).isEmpty();
            }
            context.getBean(MeterRegistry.class)
                    .getMeters()
                    .forEach(meter -> meter.measure().forEach(it -> it.getValue()));
            assertThat(context.getBean(SyncEndpoint.class)
                            .service("document:", null)
                            .topics())
                    .hasSize(100);

            assertThat(DECODED).hasValue(before);
            assertThat(service.status().topics().get(0).value()).isInstanceOf(Document.class);
            assertThat(DECODED).hasValue(before + 1);
        });
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(SyncHealthIndicator.class).health();
    }
}
