package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.SyncTracing;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.metrics.SyncMetricsAutoConfiguration;
import io.distsync.boot.autoconfigure.observation.SyncObservationAutoConfiguration;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.boot.test.SyncTestStore;
import io.distsync.config.SyncConfig;
import io.distsync.counter.SyncCounters;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.MapReadModel;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.tier.SlowTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests how traces, meters and the test store treat each recipe's topics. */
@SlowTest
class RecipeTopicsTest {

    /** Stands for a recipe outside this repository. */
    private static final TopicOwner THIRD_PARTY = TopicOwner.declare("third-party:", Trait.values());

    private static final List<String> TOPICS = new ArrayList<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class));

    /** Another service opens the topics, so the service of a test knows nothing about their recipes. */
    @BeforeAll
    static void useEachRecipe() {
        try (SyncService service = SyncService.local();
                SyncLocks locks = SyncLocks.using(service);
                SyncLocks renamed =
                        SyncLocks.builder(service).prefix("renamed:").build();
                SyncSemaphores semaphores = SyncSemaphores.using(service);
                SyncCounters counters = SyncCounters.using(service);
                SyncElections elections = SyncElections.using(service);
                SyncRegistry registry = SyncRegistry.using(service);
                SyncShards shards = SyncShards.using(service);
                SyncConfig config = SyncConfig.builder(service, "a").build();
                EventStore<String> events = EventStore.open(
                        service, "a", EventTypes.of(String.class).with("note", String.class));
                SyncMap<String> marker = service.map(MinimumHoldMarkers.topic("a"));
                SyncMap<String> thirdParty = map(service, THIRD_PARTY.topicName("a"));
                SyncMap<String> own = service.map(Topic.of("application", String.class))) {
            List<Object> inUse = List.of(
                    marker,
                    thirdParty,
                    own,
                    locks.tryLock("a", Duration.ZERO),
                    renamed.tryLock("a", Duration.ZERO),
                    semaphores.semaphore("a", 1).tryAcquire(Duration.ZERO),
                    counters.counter("a"),
                    counters.leased("a"),
                    elections.observe("a"),
                    registry.instances("a"),
                    shards.observe("a"),
                    config.read("default"),
                    events.projection(
                            "a", MapReadModel.of(service, "a", String.class, event -> Set.of(), (k, row, e) -> row)));
            service.status().topics().stream().map(SyncStatus.TopicStatus::name).forEach(TOPICS::add);
            assertThat(TOPICS).hasSize(inUse.size() + 2); // A projection uses three topics.
        }
    }

    @Test
    void onlyWritesOfTheApplicationAreTraced() {
        observed().run(context -> {
            SyncTracing tracing = context.getBean(SyncTracing.class);

            assertThat(TOPICS)
                    .filteredOn(topic -> tracing.call(topic, "update") != SyncTracing.Span.NONE)
                    .containsExactly("application", "config:a", "counter:a", "events:a", "renamed:a");
        });
    }

    @Test
    void listenersOfRecipesAreNotTraced() {
        observed().run(context -> {
            List<String> traced = new ArrayList<>();
            for (String topic : TOPICS) {
                context.getBean(SyncTracing.class).deliver(topic, "listener", Map.of(), () -> {
                    if (context.getBean(ObservationRegistry.class).getCurrentObservation() != null) {
                        traced.add(topic);
                    }
                });
            }

            assertThat(traced).containsExactly("application", "config:a", "counter:a", "renamed:a");
        });
    }

    @Test
    void locksAndSemaphoresShareTheirMeters() {
        runner.withConfiguration(AutoConfigurations.of(SyncMetricsAutoConfiguration.class))
                .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                .run(context -> {
                    TOPICS.forEach(topic -> map(context.getBean(SyncService.class), topic));

                    assertThat(context.getBean(MeterRegistry.class)
                                    .get("sync.updates.pending")
                                    .meters())
                            .map(meter -> meter.getId().getTag("topic"))
                            .filteredOn(tag -> !TOPICS.contains(tag))
                            .containsExactlyInAnyOrder("held:*", "lock:*", "semaphore:*", "third-party:*");
                });
    }

    @Test
    void resetKeepsWhatTheRunningApplicationNeeds() {
        runner.withConfiguration(AutoConfigurations.of(SyncTestAutoConfiguration.class))
                .run(context -> {
                    try (SyncService otherNode = SyncService.using(context.getBean(SyncBackend.class))) {
                        TOPICS.forEach(topic -> map(otherNode, topic).put("key", "value"));

                        context.getBean(SyncTestStore.class).reset();

                        assertThat(TOPICS)
                                .filteredOn(topic ->
                                        map(otherNode, topic).get("key").isPresent())
                                .containsExactly(
                                        "election:a",
                                        "projection:a",
                                        "readmodel:a",
                                        "registry:a",
                                        "shards:a",
                                        "third-party:a");
                    }
                });
    }

    private ApplicationContextRunner observed() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(context -> true);
        return runner.withConfiguration(AutoConfigurations.of(SyncObservationAutoConfiguration.class))
                .withBean(ObservationRegistry.class, () -> registry)
                .withPropertyValues("sync.observation.enabled=true");
    }

    private static SyncMap<String> map(SyncService service, String topic) {
        return service.map(Topic.of(topic, String.class));
    }
}
