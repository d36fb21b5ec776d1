package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests how the backend creates, names, validates and repairs its Kafka topics. */
@ServerTest
@FullBuildTest
class KafkaTopicsTest extends KafkaBackendTestBase {

    @Test
    @DisplayName("F72: a compacted Kafka topic is rejected")
    void compactedTopicIsRejected() throws Exception {
        create("stream_" + TopicNames.escaped(topic), Map.of("cleanup.policy", "compact"));

        assertThat(patient(builder().topics(Set.of(topic))).awaitTopics(BOUND))
                .contains(TopicNames.escaped(topic))
                .contains("cleanup.policy is 'compact', but must be 'delete'");
    }

    @Test
    @DisplayName("F72: a Kafka topic with a low record size limit is rejected, and commits still succeed")
    void topicWithLowSizeLimitIsRejected() throws Exception {
        create("stream_" + TopicNames.escaped(topic), Map.of("max.message.bytes", "1000"));

        KafkaSyncBackend rejecting = patient(builder().topics(Set.of(topic)).createTopics(false));

        assertThat(rejecting.awaitTopics(BOUND)).contains("max.message.bytes is 1000, but must be at least");
        assertThat(broadcast(rejecting).problem()).contains("max.message.bytes");
        assertThat(commit(rejecting, Mutation.put("a", text("1"))))
                .as("commits still succeed")
                .hasSize(1);
    }

    @Test
    @DisplayName("F72: a Kafka topic whose min.insync.replicas exceeds its replicas receives records")
    void topicWithFewerReplicasThanItsMinimumWorks() throws Exception {
        String own = "stream_" + TopicNames.escaped(topic);
        create(own, Map.of("min.insync.replicas", "2", "max.message.bytes", "2000000"));
        KafkaSyncBackend node = patient(builder().topics(Set.of(topic)));

        assertThat(node.awaitTopics(BOUND)).isNull();
        assertThat(node.broadcaster().send(topic, List.of(change(1))))
                .succeedsWithin(BOUND)
                .isEqualTo(true);
        assertThat(records(own)).hasSize(1);
    }

    @Test
    @DisplayName("F72: a value that does not fit a segment of the Kafka topic is not committed")
    void valueLargerThanASegmentIsRefused() throws Exception {
        create(
                "stream_" + TopicNames.escaped(topic),
                Map.of("segment.bytes", "1048576", "max.message.bytes", "2000000"));
        KafkaSyncBackend node = patient(builder().topics(Set.of(topic)));
        assertThat(node.awaitTopics(BOUND)).isNull();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> commit(node, Mutation.put("a", Payload.ofBytes(new byte[1 << 20]))))
                .withMessageContaining("segment.bytes");
    }

    @Test
    @DisplayName("F72: the record size limit of a Kafka topic that another client created is raised")
    void sizeLimitOfExistingTopicIsRaised() throws Exception {
        String own = "stream_" + TopicNames.escaped(topic);
        create(own, Map.of());
        assertThat(setting(own, "max.message.bytes")).isEqualTo("1048588");

        assertThat(patient(builder().topics(Set.of(topic))).awaitTopics(BOUND)).isNull();

        eventually()
                .untilAsserted(() -> assertThat(setting(own, "max.message.bytes"))
                        .isEqualTo(String.valueOf((1 << 20) + RecordFormat.OVERHEAD)));
    }

    @Test
    void topicsThatDifferInDotsAndUnderscoresBothWork() throws Exception {
        String dot = topic + ".eu";
        String underscore = topic + "_eu";
        KafkaSyncBackend both = patient(builder().topics(Set.of(dot, underscore)));

        assertThat(both.awaitTopics(BOUND)).isNull();

        for (String each : List.of(dot, underscore)) {
            assertThat(both.broadcaster().send(each, List.of(change(1))))
                    .succeedsWithin(BOUND)
                    .isEqualTo(true);
        }
        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .contains("stream_" + TopicNames.escaped(dot))
                    .doesNotContain("stream_" + TopicNames.escaped(underscore))
                    .anyMatch(name -> name.startsWith("stream_" + TopicNames.escaped(underscore) + "_x2E_"));
        }
    }

    @Test
    void existingTopicKeepsItsNameOnCollision() throws Exception {
        String dot = topic + ".eu";
        String underscore = topic + "_eu";
        assertThat(patient(builder().topics(Set.of(underscore))).awaitTopics(BOUND))
                .isNull();

        assertThat(patient(builder().topics(Set.of(dot, underscore))).awaitTopics(BOUND))
                .isNull();

        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .contains("stream_" + TopicNames.escaped(underscore))
                    .anyMatch(name -> name.startsWith("stream_" + TopicNames.escaped(dot) + "_x2E_"));
        }
    }

    @Test
    void prefixesThatDifferInDotsAndUnderscoresDoNotCollide() throws Exception {
        assertThat(patient(isolated("point.")).awaitTopics(BOUND)).isNull();
        assertThat(patient(isolated("point_")).awaitTopics(BOUND)).isNull();
        assertThat(patient(isolated("point_")).awaitTopics(BOUND)).as("again").isNull();

        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .filteredOn(name -> name.startsWith("point"))
                    .hasSize(2)
                    .contains("point.stream_shared");
        }
    }

    @Test
    void equalConcatenationsOfPrefixAndTopicGetSeparateKafkaTopics() throws Exception {
        assertThat(patient(isolated("run:").topics(Set.of("stream_x"))).awaitTopics(BOUND))
                .isNull();
        assertThat(patient(isolated("run:stream_").topics(Set.of("x"))).awaitTopics(BOUND))
                .isNull();

        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .filteredOn(name -> name.startsWith("run_x3A_"))
                    .hasSize(4)
                    .contains("run_x3A_stream_shared", "run_x3A_stream_stream_x");
        }
    }

    @Test
    void ambiguousPrefixKeepsItsExistingTopics() throws Exception {
        create("old_stream_stream_shared", Map.of());
        create("old_stream_stream_x", Map.of());

        assertThat(patient(isolated("old_stream_").topics(Set.of("x"))).awaitTopics(BOUND))
                .isNull();

        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .filteredOn(name -> name.startsWith("old_"))
                    .containsExactlyInAnyOrder("old_stream_stream_shared", "old_stream_stream_x");
        }
    }

    @Test
    void payloadLimitAboveTheBrokerLimitIsRejected() throws Exception {
        try (KafkaBroker small = EmbeddedKafka.launch("socket.request.max.bytes=2000000")) {
            RedisSyncBackend.Builder large = redis().prefix("large:").maxPayloadBytes(4_000_000);
            KafkaSyncBackend rejecting =
                    patient(KafkaSyncBackend.builder(large, Map.of("bootstrap.servers", small.bootstrapServers())));

            assertThat(rejecting.awaitTopics(BOUND))
                    .contains("requests of at most 2000000 bytes (socket.request.max.bytes)")
                    .contains("must take 4016384");
            rejecting.close();
        }
    }

    @Test
    void missingTopicIsRejectedIfCreationIsDisabled() throws Exception {
        assertThat(patient(builder().topics(Set.of(topic)).createTopics(false)).awaitTopics(BOUND))
                .contains(TopicNames.escaped(topic))
                .contains("does not exist");
    }

    @Test
    void sendSucceedsImmediatelyAfterAwaitTopics() throws Exception {
        for (int i = 0; i < 5; i++) {
            String fresh = topic + i;
            KafkaSyncBackend own = patient(builder().topics(Set.of(fresh)));
            assertThat(own.awaitTopics(BOUND)).isNull();
            assertThat(own.broadcaster().send(fresh, List.of(change(1))))
                    .as("acknowledged by the broker")
                    .succeedsWithin(BOUND)
                    .isEqualTo(true);
            own.close();
        }
    }

    @Test
    void topicsAreCreatedAsConfigured() throws Exception {
        patient(KafkaSyncBackend.builder(
                                redis().prefix("made:").maxPayloadBytes(2_000_000),
                                Map.of("bootstrap.servers", store.bootstrapServers()))
                        .topics(Set.of("own"))
                        .partitions(4)
                        .replicationFactor(1)
                        .retention(Duration.ofDays(30)))
                .awaitTopics(BOUND);

        try (Admin admin = admin()) {
            var described = admin.describeTopics(List.of("made_x3A_stream_shared", "made_x3A_stream_own"))
                    .allTopicNames()
                    .get();
            assertThat(Objects.requireNonNull(described.get("made_x3A_stream_shared"))
                            .partitions())
                    .hasSize(4);
            assertThat(Objects.requireNonNull(described.get("made_x3A_stream_own"))
                            .partitions())
                    .hasSize(1);
        }
        assertThat(setting("made_x3A_stream_own", "retention.ms"))
                .isEqualTo(String.valueOf(Duration.ofDays(30).toMillis()));
        assertThat(setting("made_x3A_stream_own", "cleanup.policy")).isEqualTo("delete");
        assertThat(Integer.parseInt(setting("made_x3A_stream_own", "max.message.bytes")))
                .isGreaterThan(2_000_000);
    }

    @Test
    void feedSwitchesPartitionWhenPartitionsAreAdded() throws Exception {
        KafkaSyncBackend writer = connected(isolated("grown:"));
        KafkaSyncBackend reader = connected(isolated("grown:"));
        RecordingListener received = follow(reader);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        int partitions = IntStream.iterate(2, more -> more + 1)
                .filter(count -> partitionAmong(count) > 0)
                .findFirst()
                .orElseThrow();
        try (Admin admin = admin()) {
            admin.createPartitions(Map.of("grown_x3A_stream_shared", NewPartitions.increaseTo(partitions)))
                    .all()
                    .get();
        }

        eventually()
                .until(() -> Objects.requireNonNull(reader.broadcaster().feed())
                        .partitions()
                        .contains(new TopicPartition("grown_x3A_stream_shared", partitionAmong(partitions))));
        awaitDeliveryThroughKafka(writer, reader, received);
        assertThat(awaitRecords("grown_x3A_stream_shared", 1))
                .last()
                .extracting(ConsumerRecord::partition)
                .isEqualTo(partitionAmong(partitions));
        assertThat(received.resets).isZero();
    }

    private int partitionAmong(int partitions) {
        return RecordFormat.partition(RecordFormat.key(topic), partitions);
    }

    @Test
    void deletedTopicIsRecreated() throws Exception {
        KafkaSyncBackend writer = connected(isolated("deleted:"));
        KafkaSyncBackend reader = connected(isolated("deleted:"));
        RecordingListener received = follow(reader);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        awaitDeliveryThroughKafka(writer, reader, received);
        try (Admin admin = admin()) {
            admin.deleteTopics(List.of("deleted_x3A_stream_shared")).all().get();
        }

        List<Change> changes = commit(writer, Mutation.put("a", text("without")));

        eventually().untilAsserted(() -> assertThat(received.changes).containsAll(changes));
        awaitDeliveryThroughKafka(writer, reader, received);
        assertThat(awaitRecords("deleted_x3A_stream_shared", 2))
                .extracting(RecordFormat::change)
                .containsAll(changes);
        eventually().until(() -> broadcast(writer).isWell() && broadcast(reader).isWell());
        assertThat(received.resets).isZero();
    }

    /** Returns a builder whose prefix isolates the backend from other tests. */
    private static KafkaSyncBackend.Builder isolated(String prefix) {
        return store.on(redis().prefix(prefix));
    }

    /** Commits until the reader receives a commit through Kafka. */
    private void awaitDeliveryThroughKafka(
            KafkaSyncBackend writer, KafkaSyncBackend reader, RecordingListener received) {
        eventually().untilAsserted(() -> {
            long before = KafkaStore.delivered(reader);
            List<Change> changes = commit(writer, Mutation.add("n", 1));
            eventually().untilAsserted(() -> assertThat(received.changes).containsAll(changes));
            assertThat(KafkaStore.delivered(reader)).isGreaterThan(before);
        });
    }

    private static void create(String kafkaTopic, Map<String, String> config) throws Exception {
        try (Admin admin = admin()) {
            NewTopic created = new NewTopic(kafkaTopic, Optional.of(1), Optional.empty()).configs(config);
            admin.createTopics(List.of(created)).all().get();
            awaitKnown(admin, kafkaTopic);
        }
    }

    /** The controller confirms a new topic before the broker knows it. */
    private static void awaitKnown(Admin admin, String kafkaTopic) {
        eventually()
                .untilAsserted(
                        () -> assertThat(admin.listTopics().names().get()).contains(kafkaTopic));
    }

    private static String setting(String kafkaTopic, String name) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, kafkaTopic);
        try (Admin admin = admin()) {
            return Objects.requireNonNull(
                            admin.describeConfigs(List.of(resource)).all().get().get(resource))
                    .get(name)
                    .value();
        }
    }
}
