package io.distsync.backend.kafka;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.BackendInfo.Broadcast;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the records that the Kafka backend sends, and its behaviour when the broker fails. */
@ServerTest
@FullBuildTest
class KafkaSyncBackendTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static KafkaStore store;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final AtomicLong sequence = new AtomicLong();
    private final String topic = "t:" + UUID.randomUUID();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private KafkaSyncBackend backend;

    @BeforeAll
    static void start() {
        store = new KafkaStore(Durability.NONE);
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    @BeforeEach
    void open() {
        backend = connected(builder());
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private static KafkaSyncBackend.Builder builder() {
        return store.on(redis());
    }

    private static RedisSyncBackend.Builder redis() {
        return RedisSyncBackend.builder(
                        store.driver(),
                        RedisURI.create("127.0.0.1", store.redis().port()))
                .sweep(Duration.ofMillis(50));
    }

    private KafkaSyncBackend connected(KafkaSyncBackend.Builder builder) {
        KafkaSyncBackend created = build(builder);
        KafkaStore.awaitFeed(created);
        return created;
    }

    private KafkaSyncBackend build(KafkaSyncBackend.Builder builder) {
        KafkaSyncBackend created = builder.heartbeat(Duration.ofMillis(100)).build();
        opened.add(0, created);
        return created;
    }

    // --- records ----------------------------------------------------------------------------------------------------

    @Test
    void commitBecomesConsecutiveRecordsInOnePartition() throws Exception {
        backend.close(); // it could send overdue commits from the outbox to the wrong Kafka topic
        KafkaSyncBackend own = connected(builder().topics(Set.of(topic)));
        assertThat(own.awaitTopics(TIMEOUT)).isNull();
        eventually().until(() -> own.broadcaster().isAble());
        List<Change> first = commit(own, Mutation.put("a", text("1")), Mutation.put("b", text("2")));
        List<Change> second = commit(own, Mutation.delete("a"), Mutation.add("n", 5));

        List<ConsumerRecord<byte[], byte[]>> records = awaitRecords("stream_" + TopicNames.escaped(topic), 4);

        assertThat(records).extracting(ConsumerRecord::partition).containsOnly(0);
        assertThat(records).extracting(RecordFormat::change).isEqualTo(joined(first, second));
        assertThat(records).extracting(KafkaSyncBackendTest::value).containsExactly("1", "2", null, "5");
    }

    @Test
    void onlyDeclaredTopicsHaveATopicOfTheirOwn() throws Exception {
        build(builder().topics(Set.of(topic))).awaitTopics(TIMEOUT);
        commit(backend, Mutation.put("a", text("1")));

        awaitRecords("stream_shared", 1);
        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .contains("stream_shared", "stream_" + TopicNames.escaped(topic))
                    .noneMatch(name -> name.startsWith("__"));
            assertThat(admin.listGroups().all().get()).as("groups").isEmpty();
        }
    }

    @Test
    void keysOnlyTopicHasRecordsWithoutValues() {
        TopicOptions keysOnly = TopicOptions.defaults().withLogPayloads(false);
        commit(backend, keysOnly, Mutation.put("a", text("secret")));

        ConsumerRecord<byte[], byte[]> record = awaitRecords("stream_shared", 1).get(0);

        assertThat(record.value()).isNull();
        assertThat(RecordFormat.change(record).cause()).isEqualTo(Change.Cause.WRITE);
    }

    @Test
    void expiryIsARecord() {
        commit(backend, Mutation.put("a", text("1"), LeaseRule.set("lease", Duration.ofMillis(100))));

        List<ConsumerRecord<byte[], byte[]>> records = awaitRecords("stream_shared", 2);

        Change expiry = RecordFormat.change(records.get(1));
        assertThat(expiry.cause()).isEqualTo(Change.Cause.EXPIRED);
        assertThat(expiry.request()).isEqualTo(RequestId.NONE);
        awaitEmptyOutbox(backend);
    }

    // --- subscriptions -----------------------------------------------------------------------------------------------

    @Test
    void changesArriveThroughKafkaWithoutLogReads() {
        KafkaSyncBackend writer = connected(builder());
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        long deliveredBefore = KafkaStore.delivered(backend);

        for (int i = 0; i < 20; i++) {
            commit(writer, Mutation.put("a", text("" + i)), Mutation.put("b", text("" + i)));
        }

        eventually().untilAsserted(() -> assertThat(received.changes).hasSize(40));
        assertThat(KafkaStore.delivered(backend) - deliveredBefore).isEqualTo(20);
        assertThat(received.states).as("the subscription never had to catch up").containsExactly(FeedState.CURRENT);
        assertThat(received.commits).isEqualTo(20);
    }

    @Test
    void applicationRecordSettingsDoNotDelayTheFeed() {
        Map<String, Object> hostile = Map.of(
                "bootstrap.servers",
                store.bootstrapServers(),
                "linger.ms",
                30_000,
                "fetch.min.bytes",
                10_000_000,
                "fetch.max.wait.ms",
                30_000,
                "isolation.level",
                "read_committed",
                "group.id",
                "orders",
                "enable.auto.commit",
                true);
        KafkaSyncBackend reader =
                connected(KafkaSyncBackend.builder(redis(), hostile).partitions(1));
        RecordingListener received = follow(reader);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        long deliveredBefore = KafkaStore.delivered(reader);

        for (int i = 0; i < 20; i++) {
            commit(reader, Mutation.put("a", text("" + i)));
        }

        eventually().untilAsserted(() -> assertThat(received.changes).hasSize(20));
        eventually()
                .untilAsserted(() -> assertThat(KafkaStore.delivered(reader) - deliveredBefore)
                        .isEqualTo(20));
        assertThat(received.states).as("the subscription never had to catch up").containsExactly(FeedState.CURRENT);
    }

    @Test
    void unsentChangeIsReadFromTheLogAndSentByAnotherNode() {
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        long deliveredBefore = KafkaStore.delivered(backend);
        try (SyncBackend redisOnly =
                redis().broadcaster(new UnavailableBroadcaster()).build()) {
            List<Change> changes = commit(redisOnly, Mutation.put("a", text("1")));

            eventually().untilAsserted(() -> assertThat(received.changes).isEqualTo(changes));
            assertThat(KafkaStore.delivered(backend)).as("read from the log").isEqualTo(deliveredBefore);
            assertThat(RecordFormat.change(awaitRecords("stream_shared", 1).get(0)))
                    .isEqualTo(changes.get(0));
        }
        awaitEmptyOutbox(backend);
        assertThat(received.resets).isZero();
    }

    @Test
    @DisplayName("F27: changes are delivered in order when a record arrives late")
    void keySubscriptionKeepsOrderWhenARecordIsLate() {
        KafkaSyncBackend writer = connected(builder());
        RecordingListener received = follow(backend, Scope.keys(Set.of("a", "b")));
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        try (SyncBackend redisOnly =
                redis().broadcaster(new UnavailableBroadcaster()).build()) {
            List<Change> expected = new ArrayList<>(commit(writer, Mutation.put("b", text("1"))));
            expected.addAll(commit(redisOnly, Mutation.put("a", text("2"))));
            expected.addAll(commit(writer, Mutation.put("b", text("3"))));

            eventually().untilAsserted(() -> assertThat(received.changes).isEqualTo(expected));
            awaitRecords("stream_shared", 3);
            awaitEmptyOutbox(backend);
            assertThat(received.changes).isEqualTo(expected);
        }
        assertThat(received.resets).isZero();
    }

    @Test
    void foreignRecordsDoNotStopTheFeed() throws Exception {
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        try (Producer<byte[], byte[]> other =
                new KafkaProducer<>(clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            other.send(new ProducerRecord<>("stream_shared", null, bytes("no key")))
                    .get();
            other.send(new ProducerRecord<>("stream_shared", bytes(topic), bytes("no headers")))
                    .get();
            other.send(new ProducerRecord<>("stream_shared", bytes("\u00ff\u0000"), null))
                    .get();
        }
        List<Change> changes = commit(backend, Mutation.put("a", text("1")));

        eventually().untilAsserted(() -> assertThat(received.changes).isEqualTo(changes));
        assertThat(Objects.requireNonNull(backend.broadcaster().feed()).malformed())
                .isEqualTo(1);
    }

    @Test
    @DisplayName("F20: the transaction marker of another producer is not a gap")
    void controlRecordsCauseNoGap() throws Exception {
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        Map<String, Object> transactional =
                Map.of("bootstrap.servers", store.bootstrapServers(), "transactional.id", "somebody-else");
        commit(backend, Mutation.put("a", text("1")));
        try (Producer<byte[], byte[]> other =
                new KafkaProducer<>(transactional, new ByteArraySerializer(), new ByteArraySerializer())) {
            other.initTransactions();
            other.beginTransaction();
            var unused = other.send(new ProducerRecord<>("stream_shared", bytes("another topic"), bytes("1")));
            other.commitTransaction();
        }
        commit(backend, Mutation.put("a", text("2")));

        eventually().untilAsserted(() -> assertThat(received.changes).hasSize(2));
        assertThat(received.states).as("the subscription never had to catch up").containsExactly(FeedState.CURRENT);
        assertThat(received.resets).isZero();
    }

    @Test
    @DisplayName("F20: records that are deleted before they are read cause no gap")
    void deletedUnreadRecordsCauseNoGap() throws Exception {
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        for (int i = 0; i < 50; i++) {
            commit(backend, Mutation.put("a", text("" + i)));
        }
        try (Admin admin = admin()) {
            TopicPartition partition = new TopicPartition("stream_shared", 0);
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
        }
        commit(backend, Mutation.put("a", text("last")));

        eventually().untilAsserted(() -> assertThat(received.changes).hasSize(51));
        assertThat(received.resets).isZero();
    }

    @Test
    void changeSentToAnotherKafkaTopicIsReadFromTheLog() {
        KafkaSyncBackend elsewhere = connected(builder().topics(Set.of(topic)));
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));

        List<Change> changes = commit(elsewhere, Mutation.put("a", text("1")));

        eventually().untilAsserted(() -> assertThat(received.changes).isEqualTo(changes));
    }

    // --- the broker -------------------------------------------------------------------------------------------------

    @Test
    void brokerOutageDelaysOnlyTheBroadcast() {
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        store.kafka().stop();
        List<Change> changes;
        try {
            changes = commit(backend, Mutation.put("a", text("1")));

            eventually().untilAsserted(() -> assertThat(received.changes).isEqualTo(changes));
            eventually().untilAsserted(() -> {
                assertThat(broadcast(backend).unreachableSince()).isNotNull();
                assertThat(broadcast(backend).pending()).isPositive();
                assertThat(broadcast(backend).isWell()).isFalse();
            });
            assertThat(backend.info().unreachableSince()).as("the store").isNull();
            commit(backend, Mutation.put("b", text("2"))); // the producer has dropped its metadata by this point
            assertThat(broadcast(backend).problem()).isNull();
        } finally {
            store.kafka().start();
        }
        awaitEmptyOutbox(backend);
        eventually().until(() -> broadcast(backend).isWell());
        assertThat(awaitRecords("stream_shared", 2))
                .extracting(RecordFormat::change)
                .containsAll(changes);
    }

    @Test
    void commitWaitsForTheBrokerIfConfigured() throws Exception {
        KafkaSyncBackend waiting = connected(builder().waitForBroker(TIMEOUT));
        for (int i = 1; i <= 20; i++) {
            commit(waiting, Mutation.put("a", text("" + i)));
            assertThat(records("stream_shared"))
                    .as("records when the commit returns")
                    .hasSize(i);
        }
    }

    @Test
    void commitSucceedsWhenTheBrokerWaitTimesOut() {
        KafkaSyncBackend waiting = connected(builder().waitForBroker(Duration.ofMillis(200)));
        store.kafka().stop();
        try {
            assertThat(commit(waiting, Mutation.put("a", text("1")))).hasSize(1);
        } finally {
            store.kafka().start();
        }
        awaitEmptyOutbox(waiting);
    }

    @Test
    void unresolvableBrokerIsReportedAsUnreachable() {
        KafkaSyncBackend lost =
                build(KafkaSyncBackend.builder(redis(), Map.of("bootstrap.servers", "no-such-host.invalid:9092")));

        List<Change> changes = commit(lost, Mutation.put("a", text("1")));

        assertThat(changes).hasSize(1);
        assertThat(broadcast(lost).unreachableSince()).isNotNull();
    }

    @Test
    void invalidClientSettingsAreRejected() {
        KafkaSyncBackend.Builder wrong = KafkaSyncBackend.builder(
                redis(), Map.of("bootstrap.servers", store.bootstrapServers(), "security.protocol", "NONSENSE"));

        assertThatThrownBy(wrong::build).isInstanceOf(KafkaException.class).hasStackTraceContaining("NONSENSE");
    }

    @Test
    void closedBackendLeavesNoThreads() {
        KafkaSyncBackend another = connected(builder());
        commit(another, Mutation.put("a", text("1")));
        String clients = another.broadcaster().clientId();
        assertThat(threadsOf(clients)).hasSizeGreaterThanOrEqualTo(2);

        another.close();

        eventually().untilAsserted(() -> assertThat(threadsOf(clients)).isEmpty());
        assertThatThrownBy(() -> answer(another.read(topic, Selection.none()))).hasMessageContaining("closed");
    }

    // --- topics -----------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("F20: a compacted Kafka topic is rejected")
    void compactedTopicIsRejected() throws Exception {
        create("stream_" + TopicNames.escaped(topic), Map.of("cleanup.policy", "compact"));

        assertThat(build(builder().topics(Set.of(topic))).awaitTopics(TIMEOUT))
                .contains(TopicNames.escaped(topic))
                .contains("cleanup.policy is 'compact', but must be 'delete'");
    }

    @Test
    @DisplayName("F20: a Kafka topic with a low record size limit is rejected, and commits still succeed")
    void topicWithLowSizeLimitIsRejected() throws Exception {
        create("stream_" + TopicNames.escaped(topic), Map.of("max.message.bytes", "1000"));

        KafkaSyncBackend rejecting = build(builder().topics(Set.of(topic)).createTopics(false));

        assertThat(rejecting.awaitTopics(TIMEOUT)).contains("max.message.bytes is 1000, but must be at least");
        assertThat(broadcast(rejecting).problem()).contains("max.message.bytes");
        assertThat(commit(rejecting, Mutation.put("a", text("1"))))
                .as("commits still succeed")
                .hasSize(1);
    }

    @Test
    @DisplayName("F20: a Kafka topic that can never have enough in-sync replicas is rejected")
    void topicWithTooFewReplicasIsRejected() throws Exception {
        create(
                "stream_" + TopicNames.escaped(topic),
                Map.of("min.insync.replicas", "2", "max.message.bytes", "2000000"));

        assertThat(build(builder().topics(Set.of(topic))).awaitTopics(TIMEOUT))
                .contains("min.insync.replicas is 2, but it has 1 replicas");
    }

    @Test
    @DisplayName("F20: the record size limit of a Kafka topic that another client created is raised")
    void sizeLimitOfExistingTopicIsRaised() throws Exception {
        String own = "stream_" + TopicNames.escaped(topic);
        create(own, Map.of());
        assertThat(setting(own, "max.message.bytes")).isEqualTo("1048588");

        assertThat(build(builder().topics(Set.of(topic))).awaitTopics(TIMEOUT)).isNull();

        eventually()
                .untilAsserted(() -> assertThat(setting(own, "max.message.bytes"))
                        .isEqualTo(String.valueOf((1 << 20) + RecordFormat.OVERHEAD)));
    }

    @Test
    void topicsThatDifferInDotsAndUnderscoresBothWork() throws Exception {
        String dot = topic + ".eu";
        String underscore = topic + "_eu";
        KafkaSyncBackend both = build(builder().topics(Set.of(dot, underscore)));

        assertThat(both.awaitTopics(TIMEOUT)).isNull();

        for (String each : List.of(dot, underscore)) {
            assertThat(both.broadcaster().send(each, List.of(change(1))))
                    .succeedsWithin(TIMEOUT)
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
        assertThat(build(builder().topics(Set.of(underscore))).awaitTopics(TIMEOUT))
                .isNull();

        assertThat(build(builder().topics(Set.of(dot, underscore))).awaitTopics(TIMEOUT))
                .isNull();

        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .contains("stream_" + TopicNames.escaped(underscore))
                    .anyMatch(name -> name.startsWith("stream_" + TopicNames.escaped(dot) + "_x2E_"));
        }
    }

    @Test
    void prefixesThatDifferInDotsAndUnderscoresDoNotCollide() throws Exception {
        assertThat(build(isolated("point.")).awaitTopics(TIMEOUT)).isNull();
        assertThat(build(isolated("point_")).awaitTopics(TIMEOUT)).isNull();
        assertThat(build(isolated("point_")).awaitTopics(TIMEOUT)).as("again").isNull();

        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get())
                    .filteredOn(name -> name.startsWith("point"))
                    .hasSize(2)
                    .contains("point.stream_shared");
        }
    }

    @Test
    void equalConcatenationsOfPrefixAndTopicGetSeparateKafkaTopics() throws Exception {
        assertThat(build(isolated("run:").topics(Set.of("stream_x"))).awaitTopics(TIMEOUT))
                .isNull();
        assertThat(build(isolated("run:stream_").topics(Set.of("x"))).awaitTopics(TIMEOUT))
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

        assertThat(build(isolated("old_stream_").topics(Set.of("x"))).awaitTopics(TIMEOUT))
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
                    build(KafkaSyncBackend.builder(large, Map.of("bootstrap.servers", small.bootstrapServers())));

            assertThat(rejecting.awaitTopics(TIMEOUT))
                    .contains("requests of at most 2000000 bytes (socket.request.max.bytes)")
                    .contains("must take 4016384");
            rejecting.close();
        }
    }

    @Test
    void missingTopicIsRejectedIfCreationIsDisabled() throws Exception {
        assertThat(build(builder().topics(Set.of(topic)).createTopics(false)).awaitTopics(TIMEOUT))
                .contains(TopicNames.escaped(topic))
                .contains("does not exist");
    }

    @Test
    void sendSucceedsImmediatelyAfterAwaitTopics() throws Exception {
        for (int i = 0; i < 5; i++) {
            String fresh = topic + i;
            KafkaSyncBackend own = build(builder().topics(Set.of(fresh)));
            assertThat(own.awaitTopics(TIMEOUT)).isNull();
            assertThat(own.broadcaster().send(fresh, List.of(change(1))))
                    .as("acknowledged by the broker")
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(true);
            own.close();
        }
    }

    @Test
    void topicsAreCreatedAsConfigured() throws Exception {
        build(KafkaSyncBackend.builder(
                                redis().prefix("made:").maxPayloadBytes(2_000_000),
                                Map.of("bootstrap.servers", store.bootstrapServers()))
                        .topics(Set.of("own"))
                        .partitions(4)
                        .replicationFactor(1)
                        .retention(Duration.ofDays(30)))
                .awaitTopics(TIMEOUT);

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

    @Test
    void largestCommitIsDelivered() {
        RecordingListener received = follow(backend);
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        long deliveredBefore = KafkaStore.delivered(backend);

        List<Change> changes = commit(backend, Mutation.put("a", Payload.ofBytes(new byte[1 << 20])));

        eventually().untilAsserted(() -> assertThat(received.changes).isEqualTo(changes));
        assertThat(KafkaStore.delivered(backend)).isEqualTo(deliveredBefore + 1);
    }

    @Test
    void payloadLargerThanTheDefaultProducerBufferIsSent() {
        int bytes = 33 << 20;
        KafkaSyncBackend large = connected(
                store.on(redis().prefix("large:").maxPayloadBytes(bytes).heartbeat(Duration.ofSeconds(30))));

        commit(large, Mutation.put("a", Payload.ofBytes(new byte[bytes])));

        assertThat(awaitRecords("large_x3A_stream_shared", 1))
                .singleElement()
                .satisfies(record -> assertThat(record.value()).hasSize(bytes));
        eventually().until(() -> broadcast(large).isWell());
    }

    @Test
    void sendProblemExpiresUnlessItRecurs() throws Exception {
        VirtualTime time = new VirtualTime();
        RedisSyncBackend redisOnly =
                redis().broadcaster(new UnavailableBroadcaster()).build();
        opened.add(0, redisOnly);
        try (Admin admin = admin();
                Scheduler scheduler = Scheduler.threaded("looks");
                MockProducer<byte[], byte[]> producer = new MockProducer<>(
                        false, new RoundRobinPartitioner(), new ByteArraySerializer(), new ByteArraySerializer())) {
            KafkaTopics targets = new KafkaTopics(
                    admin,
                    new TopicNames("", Set.of()),
                    new KafkaTopics.Settings(true, 1, null, null, 1_000_000, Duration.ofSeconds(1)),
                    scheduler,
                    TimeSource.system(),
                    null,
                    target -> {});
            targets.start();
            targets.firstInspection().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            Publisher publisher = new Publisher(producer, targets, redisOnly.outbox(), time);
            assertThat(publisher.prepare("stream_shared")).isCompleted();

            sendAndFail(publisher, producer, 1);
            time.advance(Duration.ofSeconds(29));
            sendAndFail(publisher, producer, 2);
            time.advance(Duration.ofSeconds(29));
            assertThat(publisher.problem()).as("the problem has recurred").contains("refused");

            time.advance(Duration.ofSeconds(31));
            assertThat(publisher.problem()).isNull();
            targets.close();
        }
    }

    private void sendAndFail(Publisher publisher, MockProducer<byte[], byte[]> producer, long revision) {
        CompletableFuture<Boolean> sent = publisher.send(topic, List.of(change(revision)));
        assertThat(producer.errorNext(new IllegalStateException("refused"))).isTrue();
        assertThat(sent).isCompletedWithValue(false);
    }

    private static Change change(long revision) {
        return new Change(
                new Version(1, revision, revision),
                revision - 1,
                "a",
                Version.ABSENT,
                text("1"),
                Change.Cause.WRITE,
                new RequestId(9, revision),
                0,
                1);
    }

    // --- helpers ----------------------------------------------------------------------------------------------------

    private List<Change> commit(SyncBackend node, Mutation... mutations) {
        return commit(node, TopicOptions.defaults(), mutations);
    }

    private List<Change> commit(SyncBackend node, TopicOptions options, Mutation... mutations) {
        Version known = answer(node.read(topic, Selection.none())).head();
        Commit commit = new Commit(
                topic,
                new RequestId(9, sequence.incrementAndGet()),
                known,
                List.of(),
                List.of(mutations),
                Selection.none(),
                options);
        CommitResult.Committed committed = (CommitResult.Committed) answer(node.commit(commit));
        return committed.outcomes().stream().map(Objects::requireNonNull).toList();
    }

    private RecordingListener follow(SyncBackend node) {
        return follow(node, Scope.entries());
    }

    private RecordingListener follow(SyncBackend node, Scope scope) {
        RecordingListener received = new RecordingListener();
        Subscription subscription = node.follow(topic, Version.ABSENT, scope, received);
        opened.add(0, subscription);
        return received;
    }

    private List<ConsumerRecord<byte[], byte[]>> awaitRecords(String kafkaTopic, int count) {
        eventually().untilAsserted(() -> assertThat(records(kafkaTopic)).hasSizeGreaterThanOrEqualTo(count));
        return records(kafkaTopic);
    }

    /** Returns the records of this test's topic, in partition order. */
    private List<ConsumerRecord<byte[], byte[]>> records(String kafkaTopic) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(clientConfig(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(kafkaTopic).stream()
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
            }
        }
        records.removeIf(
                record -> record.key() == null || !topic.equals(new String(record.key(), StandardCharsets.UTF_8)));
        return records;
    }

    private static Map<String, Object> clientConfig() {
        return Map.of("bootstrap.servers", store.bootstrapServers());
    }

    private static Admin admin() {
        return Admin.create(clientConfig());
    }

    private static void create(String kafkaTopic, Map<String, String> config) throws Exception {
        try (Admin admin = admin()) {
            NewTopic created = new NewTopic(kafkaTopic, Optional.of(1), Optional.empty()).configs(config);
            admin.createTopics(List.of(created)).all().get();
        }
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

    private static void awaitEmptyOutbox(SyncBackend node) {
        eventually().untilAsserted(() -> {
            assertThat(store.redis().call("ZCARD", "outbox")).isEqualTo(0L);
            assertThat(broadcast(node).pending()).isZero();
        });
    }

    private static Broadcast broadcast(SyncBackend node) {
        return Objects.requireNonNull(node.info().broadcast());
    }

    private static List<String> threadsOf(String clients) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.contains(clients))
                .toList();
    }

    private static List<Change> joined(List<Change> some, List<Change> others) {
        List<Change> all = new ArrayList<>(some);
        all.addAll(others);
        return all;
    }

    private static @Nullable String value(ConsumerRecord<byte[], byte[]> record) {
        return record.value() == null ? null : new String(record.value(), StandardCharsets.UTF_8);
    }

    private static Payload text(String text) {
        return Payload.ofBytes(bytes(text));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10));
    }

    private static final class RecordingListener implements ChangeListener {

        private final List<Change> changes = new CopyOnWriteArrayList<>();
        private final List<FeedState> states = new CopyOnWriteArrayList<>();
        private volatile int commits;
        private volatile int resets;

        @Override
        public void onSnapshot(Page page) {}

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // calls never overlap
        public void onChanges(List<Change> received) {
            commits++;
            changes.addAll(received);
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // calls never overlap
        public void onReset(Version from, Version to) {
            resets++;
        }

        @Override
        public void onState(FeedState state) {
            states.add(state);
        }
    }
}
