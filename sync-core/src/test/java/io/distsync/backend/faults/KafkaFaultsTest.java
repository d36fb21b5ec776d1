package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.BackendInfo.Broadcast;
import io.distsync.backend.Change;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Redis fault scenarios in Kafka mode and adds Kafka faults. Besides the common guarantees, the scenarios
 * check that every committed change eventually reaches Kafka.
 */
@ServerTest
@FullBuildTest
class KafkaFaultsTest extends RedisFaultScenarios {

    private static final Logger log = LoggerFactory.getLogger(KafkaFaultsTest.class);

    private static final List<String> KAFKA_TOPICS = List.of("stream_" + FaultRun.LEDGER, "stream_shared");
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(2);

    private static KafkaBroker sharedBroker;

    private KafkaBroker kafka = sharedBroker;
    private Map<String, Object> producer = Map.of();
    private Map<String, Object> consumer = Map.of();

    @BeforeAll
    static void startKafka() {
        sharedBroker = EmbeddedKafka.launch();
    }

    @AfterAll
    static void stopKafka() {
        sharedBroker.close();
    }

    @Override
    NodeBackend backend(RedisNodeBackend store) {
        return new KafkaNodeBackend(store, clientConfig(Map.of()), clientConfig(producer), clientConfig(consumer));
    }

    private record KafkaNodeBackend(
            RedisNodeBackend store,
            Map<String, Object> common,
            Map<String, Object> producer,
            Map<String, Object> consumer)
            implements NodeBackend {

        @Override
        public SyncBackend open() {
            return KafkaSyncBackend.builder(store.builder(), common)
                    .producer(producer)
                    .consumer(consumer)
                    .topics(Set.of(FaultRun.LEDGER))
                    .partitions(3)
                    .heartbeat(Duration.ofMillis(250))
                    .build();
        }
    }

    private Map<String, Object> clientConfig(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(more);
        all.put("bootstrap.servers", kafka.bootstrapServers());
        return all;
    }

    @Override
    boolean isRedisTheOnlyFeed() {
        return false;
    }

    @Override
    void checkBackendGuarantees(FaultRun run, FaultImpact impact) {
        eventually()
                .untilAsserted(() -> assertThat(redis(run).call("ZRANGE", "outbox", "0", "5"))
                        .as("commits in the outbox")
                        .isEqualTo(List.of()));
        if (!impact.stateKept() || !impact.logKept()) {
            return;
        }
        ExternalConsumer.Records found = ExternalConsumer.readAll(kafka.bootstrapServers(), KAFKA_TOPICS);
        assertThat(found.contradictions())
                .as("duplicate records with different contents")
                .isZero();
        try (SyncBackend store = run.store().openDirect()) {
            int changes = 0;
            for (String topic : List.of(FaultRun.LEDGER, FaultRun.SUMS, FaultRun.MIXED.get(0), FaultRun.MIXED.get(1))) {
                for (Change change : StoreReader.changes(store, topic)) {
                    changes++;
                    assertThat(found.of(topic, change))
                            .as("Kafka record of topic '%s' at %s", topic, change.version())
                            .isEqualTo(ExternalConsumer.content(change));
                }
            }
            log.info("All {} changes are in Kafka, with {} duplicate records", changes, found.duplicates());
        }
    }

    @Test
    @DisplayName("the broker is paused for three seconds")
    void pausedBroker() throws Exception {
        withBrokerProcess(broker -> runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS, (run, random) -> {
            broker.pause();
            after(OUTAGE).join();
            assertUnreachable(run);
            broker.resume();
            assertRecovered(run);
        }));
    }

    @Test
    @DisplayName("the broker is killed and restarted")
    void killedBroker() throws Exception {
        withBrokerProcess(broker -> runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS, (run, random) -> {
            for (int i = 0; i < 2; i++) {
                broker.kill();
                run.awaitEachNode(100); // writes succeed without the broker
                broker.start();
                assertRecovered(run);
            }
        }));
    }

    @Test
    @DisplayName("the broker is down for longer than the producer's delivery timeout")
    void longBrokerOutage() throws Exception {
        producer = Map.of(
                "delivery.timeout.ms",
                (int) DELIVERY_TIMEOUT.toMillis(),
                "request.timeout.ms",
                (int) DELIVERY_TIMEOUT.toMillis() / 2);
        withBrokerProcess(broker -> runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS, (run, random) -> {
            broker.kill();
            after(DELIVERY_TIMEOUT.multipliedBy(2)).join();
            assertUnreachable(run);
            broker.start();
            assertRecovered(run);
        }));
    }

    @Test
    @DisplayName("records are reordered, duplicated, delayed and dropped")
    void unreliableDelivery() throws Exception {
        consumer = Map.of("interceptor.classes", UnreliableDelivery.class.getName());
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS, (run, random) -> run.awaitAcknowledged(1_500));
    }

    /** A scenario that needs the broker in a separate process, to pause or kill it. */
    private interface BrokerScenario {
        void run(KafkaProcess broker) throws Exception;
    }

    private void withBrokerProcess(BrokerScenario scenario) throws Exception {
        try (KafkaProcess broker = KafkaProcess.launch()) {
            kafka = broker;
            scenario.run(broker);
        }
    }

    private static void assertUnreachable(FaultRun run) {
        eventually()
                .untilAsserted(() -> assertThat(run.nodes())
                        .allSatisfy(node ->
                                assertThat(broadcast(node).unreachableSince()).isNotNull()));
        Map<Node, Long> seen = new HashMap<>();
        run.nodes().forEach(node -> seen.put(node, revision(node)));
        run.awaitEachNode(50);
        eventually()
                .untilAsserted(() -> assertThat(run.nodes())
                        .as("views keep advancing through Redis")
                        .allMatch(node -> revision(node) > Objects.requireNonNull(seen.get(node)) + 50));
    }

    private static void assertRecovered(FaultRun run) {
        eventually()
                .untilAsserted(() -> assertThat(run.nodes())
                        .allSatisfy(node -> assertThat(broadcast(node).isWell()).isTrue()));
        run.awaitEachNode(50);
    }

    private static long revision(Node node) {
        return node.handle(FaultRun.LEDGER).versioned().version().revision();
    }

    private static Broadcast broadcast(Node node) {
        return Objects.requireNonNull(node.backend().info().broadcast());
    }
}
