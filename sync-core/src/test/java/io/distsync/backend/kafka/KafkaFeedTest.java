package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Mutation;
import io.distsync.backend.Scope;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests that subscriptions receive changes through Kafka, and from the Redis log when a record is missing. */
@ServerTest
@FullBuildTest
class KafkaFeedTest extends KafkaBackendTestBase {

    @Test
    void changesArriveThroughKafkaWithoutLogReads() {
        backend = connected(store.on(patientRedis()));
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
                60_000,
                "fetch.min.bytes",
                10_000_000,
                "fetch.max.wait.ms",
                60_000,
                "isolation.level",
                "read_committed",
                "group.id",
                "orders",
                "enable.auto.commit",
                true);
        KafkaSyncBackend reader =
                connected(KafkaSyncBackend.builder(patientRedis(), hostile).partitions(1));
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
        backend = connected(store.on(patientRedis()));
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
        backend = connected(store.on(patientRedis()));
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

    /** Returns a store that waits longer for a record than the test does, so that a slow broker causes no read of the log. */
    private RedisSyncBackend.Builder patientRedis() {
        Scheduler timers = Scheduler.threaded("patient");
        opened.add(timers);
        return redis().withoutSweeps().scheduler(new Scheduler() {
            @Override
            public Cancellable schedule(Runnable task, Duration delay) {
                return timers.schedule(task, delay.toMillis() < 500 ? delay : delay.plus(BOUND));
            }

            @Override
            public void close() {}
        });
    }
}
