package io.distsync.backend.kafka;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.redis.Outbox;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the records that the Kafka backend sends, and its behaviour when the broker fails. */
@ServerTest
@FullBuildTest
class KafkaSyncBackendTest extends KafkaBackendTestBase {

    @Test
    @DisplayName("B61: the backend reads the clock of its Redis")
    void clockIsThatOfRedis() {
        Instant before = Instant.now();

        assertThat(answer(backend.readClock()).orElseThrow()).isBetween(before, Instant.now());
    }

    // --- records -----------------------------------------------------------------------------------------------------

    @Test
    void commitBecomesConsecutiveRecordsInOnePartition() throws Exception {
        backend.close(); // it could send overdue commits from the outbox to the wrong Kafka topic
        KafkaSyncBackend own = connected(builder().topics(Set.of(topic)));
        assertThat(own.awaitTopics(BOUND)).isNull();
        eventually().until(() -> own.broadcaster().isAble());
        List<Change> first = commit(own, Mutation.put("a", text("1")), Mutation.put("b", text("2")));
        List<Change> second = commit(own, Mutation.delete("a"), Mutation.add("n", 5));

        List<ConsumerRecord<byte[], byte[]>> records = awaitRecords("stream_" + TopicNames.escaped(topic), 4);

        assertThat(records).extracting(ConsumerRecord::partition).containsOnly(0);
        assertThat(records).extracting(RecordFormat::change).isEqualTo(joined(first, second));
        assertThat(records).extracting(KafkaSyncBackendTest::value).containsExactly("1", "2", null, "5");
    }

    @Test
    void loadSendsNoRecordAndSubscribersReceiveTheNextChange() {
        RecordingListener received = follow(connected(builder()));
        eventually().until(() -> received.states.contains(FeedState.CURRENT));
        List<Change> log = List.of(change(1), change(2));
        TopicPart part = new TopicPart(
                topic, 0, true, TopicOptions.defaults(), Version.ABSENT, log, List.of(), List.of(), Map.of());

        answer(backend.admin().orElseThrow().load(part));
        List<Change> next = commit(backend, Mutation.put("a", text("2")));

        eventually().untilAsserted(() -> assertThat(received.changes).isEqualTo(joined(log, next)));
        awaitEmptyOutbox(backend);
        assertThat(awaitRecords("stream_shared", 1))
                .extracting(RecordFormat::change)
                .containsOnly(next.get(0));
    }

    @Test
    void onlyDeclaredTopicsHaveATopicOfTheirOwn() throws Exception {
        patient(builder().topics(Set.of(topic))).awaitTopics(BOUND);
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

        // A slow send is repeated, so the record may arrive twice.
        assertThat(awaitRecords("large_x3A_stream_shared", 1))
                .isNotEmpty()
                .allSatisfy(record -> assertThat(record.value()).hasSize(bytes));
        eventually().until(() -> broadcast(large).isWell());
    }

    // --- the broker --------------------------------------------------------------------------------------------------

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
        KafkaSyncBackend waiting = connected(builder().waitForBroker(BOUND));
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
        // This address fails to resolve without a DNS query.
        KafkaSyncBackend lost =
                build(KafkaSyncBackend.builder(redis(), Map.of("bootstrap.servers", "[::1%no-such-interface]:9092")));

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

    @Test
    void sendProblemExpiresUnlessItRecurs() throws Exception {
        withPublisher((publisher, producer, outbox, time) -> {
            sendAndFail(publisher, producer, 1);
            time.advance(Duration.ofSeconds(29));
            sendAndFail(publisher, producer, 2);
            time.advance(Duration.ofSeconds(29));
            assertThat(publisher.problem()).as("the problem has recurred").contains("refused");

            time.advance(Duration.ofSeconds(31));
            assertThat(publisher.problem()).isNull();
        });
    }

    @Test
    @DisplayName("F29: a record that stays too large for an hour is counted as lost")
    void oversizedRecordIsGivenUpAfterAnHour() throws Exception {
        withPublisher((publisher, producer, outbox, time) -> {
            store.redis().call("ZADD", "outbox", "9000000000000", "1-1 " + topic);
            for (int minutes : new int[] {0, 59, 1}) {
                assertThat(outbox.lost()).isZero();
                time.advance(Duration.ofMinutes(minutes));
                var unused = publisher.send(topic, List.of(change(1)));
                producer.errorNext(new RecordTooLargeException("Too large."));
                if (minutes != 1) {
                    assertThat(publisher.problem()).contains("max.message.bytes", "stream_shared");
                }
            }

            assertThat(outbox.lost()).isOne();
            awaitEmptyOutbox(backend);
        });
    }

    private interface PublisherCase {
        void run(Publisher publisher, MockProducer<byte[], byte[]> producer, Outbox outbox, VirtualTime time);
    }

    private void withPublisher(PublisherCase test) throws Exception {
        VirtualTime time = new VirtualTime();
        RedisSyncBackend redisOnly =
                redis().broadcaster(new UnavailableBroadcaster()).build();
        opened.add(0, redisOnly);
        try (Admin admin = admin();
                Scheduler scheduler = Scheduler.threaded("looks");
                MockProducer<byte[], byte[]> producer = new MockProducer<>(
                        false, new RoundRobinPartitioner(), new ByteArraySerializer(), new ByteArraySerializer())) {
            BrokerHeartbeat heartbeat = new BrokerHeartbeat(
                    "the admin client", admin, Duration.ofSeconds(1), scheduler, TimeSource.system(), null);
            KafkaTopics targets = new KafkaTopics(
                    admin,
                    new TopicNames("", Set.of()),
                    new KafkaTopics.Settings(true, 1, null, null, 1_000_000, Duration.ofSeconds(1)),
                    scheduler,
                    heartbeat,
                    target -> {});
            targets.start();
            targets.firstInspection().get(BOUND.toSeconds(), TimeUnit.SECONDS);
            Publisher publisher = new Publisher(producer, () -> producer, targets, heartbeat, redisOnly.outbox(), time);
            assertThat(publisher.prepare("stream_shared")).isCompleted();

            test.run(publisher, producer, redisOnly.outbox(), time);
            targets.close();
        }
    }

    private void sendAndFail(Publisher publisher, MockProducer<byte[], byte[]> producer, long revision) {
        CompletableFuture<Boolean> sent = publisher.send(topic, List.of(change(revision)));
        assertThat(producer.errorNext(new TopicAuthorizationException("refused")))
                .isTrue();
        assertThat(sent).isCompletedWithValue(false);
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

    @Test
    void aWriterInRedisModeIsReportedWithoutASubscription() {
        eventually()
                .until(() ->
                        String.valueOf(store.redis().call("PUBSUB", "CHANNELS")).contains("bypass"));
        try (SyncBackend writer = redis().build()) {
            commit(writer, Mutation.put("a", text("1")));

            eventually()
                    .untilAsserted(() -> assertThat(Disagreements.of(backend).messages())
                            .singleElement()
                            .asString()
                            .contains(topic, "sync.mode=kafka"));
        }
    }
}
