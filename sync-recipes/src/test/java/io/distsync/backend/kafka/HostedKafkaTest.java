package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.RecipePass;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.Test;

/** Runs every recipe on imitations of hosted services, with the settings in docs/modes/hosted.md. */
@FullBuildTest
class HostedKafkaTest {

    private static final int MEGABYTE = 1 << 20;
    private static final String POLICY = "create.topic.policy.class.name=";

    /** Source: "Configuration Reference for Topics in Confluent Cloud". */
    @Test
    void confluentCloud() {
        try (RelayedKafka servers = new RelayedKafka(POLICY + ConfluentPolicy.class.getName())) {
            pass(servers, MEGABYTE, Map.of());
        }
    }

    /** Source: "The Default Amazon MSK Configuration". */
    @Test
    void amazonMsk() {
        try (RelayedKafka servers =
                new RelayedKafka("auto.create.topics.enable=false", "unclean.leader.election.enable=true")) {
            pass(servers, MEGABYTE, Map.of());
        }
    }

    /** Source: "Configuration for Serverless Clusters". */
    @Test
    void amazonMskServerless() {
        try (RelayedKafka servers = new RelayedKafka(POLICY + ServerlessPolicy.class.getName())) {
            pass(servers, MEGABYTE, Map.of());
        }
    }

    /** Source: "Recommended configurations for Apache Kafka clients". */
    @Test
    void azureEventHubs() {
        try (RelayedKafka servers =
                new RelayedKafka("socket.request.max.bytes=1046528", "connections.max.idle.ms=240000")) {
            pass(
                    servers,
                    900 * 1_024,
                    Map.of(
                            "max.request.size",
                            "1000000",
                            "request.timeout.ms",
                            "60000",
                            "connections.max.idle.ms",
                            "180000",
                            "metadata.max.age.ms",
                            "180000",
                            "compression.type",
                            "none"));
        }
    }

    private static void pass(RelayedKafka servers, int maxPayloadBytes, Map<String, ?> overrides) {
        Supplier<KafkaSyncBackend> nodes =
                () -> servers.connect(servers.store().maxPayloadBytes(maxPayloadBytes), overrides);
        RecipePass.run(nodes);

        // The recipes also work while Kafka is down, so the pass alone does not show that records arrive.
        Topic<String> topic = Topic.of("largest", String.class);
        try (KafkaSyncBackend node = nodes.get();
                SyncService service = SyncService.builder(node)
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
            var unused = service.sync(topic);
            service.send(topic, "x".repeat(maxPayloadBytes - 2));
            eventually().until(() -> KafkaStore.delivered(node) > 0);
            servers.awaitEmptyOutbox();
        }
    }

    private abstract static class Policy implements CreateTopicPolicy {

        abstract boolean allows(RequestMetadata topic);

        @Override
        public void validate(RequestMetadata topic) {
            if (!allows(topic)) {
                throw new PolicyViolationException("The service does not allow " + topic);
            }
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    public static final class ConfluentPolicy extends Policy {

        @Override
        boolean allows(RequestMetadata topic) {
            return !topic.configs().containsKey("compression.type");
        }
    }

    public static final class ServerlessPolicy extends Policy {

        private static final Set<String> EDITABLE = Set.of(
                "cleanup.policy",
                "compression.type",
                "max.message.bytes",
                "message.timestamp.difference.max.ms",
                "message.timestamp.type",
                "retention.bytes",
                "retention.ms");

        @Override
        boolean allows(RequestMetadata topic) {
            return EDITABLE.containsAll(topic.configs().keySet())
                    && Long.parseLong(topic.configs().getOrDefault("max.message.bytes", "0")) <= 8L * MEGABYTE;
        }
    }
}
