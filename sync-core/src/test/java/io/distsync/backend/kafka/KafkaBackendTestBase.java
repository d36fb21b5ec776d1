package io.distsync.backend.kafka;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.BackendInfo.Broadcast;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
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
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A test base that gives each test class its own Redis and Kafka, and each test a connected backend and a new topic.
 */
abstract class KafkaBackendTestBase {

    static KafkaStore store;

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final AtomicLong sequence = new AtomicLong();
    final String topic = "t:" + UUID.randomUUID();
    final List<AutoCloseable> opened = new ArrayList<>();
    KafkaSyncBackend backend;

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

    static KafkaSyncBackend.Builder builder() {
        return store.on(redis());
    }

    static RedisSyncBackend.Builder redis() {
        return RedisSyncBackend.builder(
                        store.driver(),
                        RedisURI.create("127.0.0.1", store.redis().port()))
                .sweep(Duration.ofMillis(50));
    }

    KafkaSyncBackend connected(KafkaSyncBackend.Builder builder) {
        KafkaSyncBackend created = build(builder);
        KafkaStore.awaitFeed(created);
        return created;
    }

    KafkaSyncBackend build(KafkaSyncBackend.Builder builder) {
        return build(builder, Duration.ofMillis(100));
    }

    /** Builds a backend for {@code awaitTopics}, which returns early after a late heartbeat. */
    KafkaSyncBackend patient(KafkaSyncBackend.Builder builder) {
        return build(builder, Duration.ofSeconds(30));
    }

    private KafkaSyncBackend build(KafkaSyncBackend.Builder builder, Duration heartbeat) {
        KafkaSyncBackend created = builder.heartbeat(heartbeat).build();
        opened.add(0, created);
        return created;
    }

    static Change change(long revision) {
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

    List<Change> commit(SyncBackend node, Mutation... mutations) {
        return commit(node, TopicOptions.defaults(), mutations);
    }

    List<Change> commit(SyncBackend node, TopicOptions options, Mutation... mutations) {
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

    RecordingListener follow(SyncBackend node) {
        return follow(node, Scope.entries());
    }

    RecordingListener follow(SyncBackend node, Scope scope) {
        RecordingListener received = new RecordingListener();
        Subscription subscription = node.follow(topic, Version.ABSENT, scope, received);
        opened.add(0, subscription);
        return received;
    }

    List<ConsumerRecord<byte[], byte[]>> awaitRecords(String kafkaTopic, int count) {
        eventually().untilAsserted(() -> assertThat(records(kafkaTopic)).hasSizeGreaterThanOrEqualTo(count));
        return records(kafkaTopic);
    }

    /** Returns the records of this test's topic, in partition order. */
    List<ConsumerRecord<byte[], byte[]>> records(String kafkaTopic) {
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

    static Map<String, Object> clientConfig() {
        return Map.of("bootstrap.servers", store.bootstrapServers());
    }

    static Admin admin() {
        return Admin.create(clientConfig());
    }

    static void awaitEmptyOutbox(SyncBackend node) {
        eventually().untilAsserted(() -> {
            assertThat(store.redis().call("ZCARD", "outbox")).isEqualTo(0L);
            assertThat(broadcast(node).pending()).isZero();
        });
    }

    static Broadcast broadcast(SyncBackend node) {
        return Objects.requireNonNull(node.info().broadcast());
    }

    static Payload text(String text) {
        return Payload.ofBytes(bytes(text));
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static final class RecordingListener implements ChangeListener {

        final List<Change> changes = new CopyOnWriteArrayList<>();
        final List<FeedState> states = new CopyOnWriteArrayList<>();
        volatile int commits;
        volatile int resets;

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
