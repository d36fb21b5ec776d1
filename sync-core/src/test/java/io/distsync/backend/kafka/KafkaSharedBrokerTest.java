package io.distsync.backend.kafka;

import static io.distsync.backend.Answers.answer;
import static io.distsync.backend.Mutation.put;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.kafka.KafkaRelay;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a broker that others use and administer, and the outbox that bridges its outages. */
@ServerTest
@FullBuildTest
class KafkaSharedBrokerTest extends KafkaBackendTestBase {

    private static final TopicOptions SHORT_LOG = TopicOptions.defaults().withRetention(Retention.changes(256));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("F26: the records of another store are reported and never delivered, even if it is a copy")
    void recordsOfAnotherStoreAreNotDelivered(boolean copy) {
        if (copy) {
            commit(backend, put("a", text("common")));
            for (String kind : List.of("kv", "stream", "req", "keys")) {
                String key = kind + ":{" + topic + "}";
                assertThat(store.redis().call("COPY", key, key, "DB", "1")).isEqualTo(1L);
            }
        }
        RedisURI database = RedisURI.create("redis://127.0.0.1:" + store.redis().port() + "/1");
        KafkaSyncBackend other = connected(store.on(RedisSyncBackend.builder(store.driver(), database)));
        List<RecordingListener> listeners = List.of(follow(backend), follow(backend, Scope.keys(Set.of("a"))));
        eventually().until(() -> listeners.stream().allMatch(each -> each.states.contains(FeedState.CURRENT)));

        commit(other, put("a", text("foreign")));
        eventually()
                .untilAsserted(() -> assertThat(Disagreements.of(backend).messages())
                        .singleElement()
                        .asString()
                        .contains(topic, "sync.prefix"));
        List<Change> own = commit(backend, put("a", text("own")));

        for (RecordingListener listener : listeners) {
            eventually().untilAsserted(() -> assertThat(listener.changes).isEqualTo(own));
            assertThat(listener.resets).isZero();
        }
    }

    @Test
    void commitThatAFailoverMayHaveLostIsNotReportedAsForeign() {
        VirtualTime time = new VirtualTime();
        RedisSyncBackend.Builder builder = restricted("failover:").time(time);
        List<Version> reported = new CopyOnWriteArrayList<>();
        RedisSyncBackend node = builder.broadcaster(new UnavailableBroadcaster() {
                    @Override
                    public void onForeign(String topic, Version version) {
                        reported.add(version);
                    }
                })
                .build();
        opened.add(0, node);
        RecordingListener listener = follow(node);
        eventually().until(() -> listener.states.contains(FeedState.CURRENT));
        store.redis().call("CLIENT", "KILL", "USER", "failover");
        eventually()
                .until(() ->
                        listener.states.lastIndexOf(FeedState.CURRENT) > listener.states.indexOf(FeedState.CURRENT));

        node.outbox().deliver(topic, List.of(change(1)));
        eventually().during(Duration.ofSeconds(2)).until(reported::isEmpty);

        time.advance(Duration.ofMinutes(3));
        node.outbox().deliver(topic, List.of(change(2)));
        eventually().until(() -> reported.contains(change(2).version()));
    }

    @Test
    @DisplayName("F29: an outage loses nothing that the log has trimmed")
    void outageLosesNothingThatTheLogHasTrimmed() {
        SyncBackend writer = withoutBroker("outage:");
        Set<Change> changes = new HashSet<>();
        for (int i = 0; i < 1_000; i++) {
            changes.addAll(commit(writer, put("a", text("" + i)), put("b", text("1")), put("c", text("2"))));
        }
        assertThat((Long) store.redis().call("XLEN", "outage:stream:{" + topic + "}"))
                .isLessThan(500);

        assertThat(drain("outage:").info().details()).doesNotContainKey(BackendInfo.LOST_BROADCASTS);
        assertThat(sent("outage:")).isEqualTo(changes);
    }

    @Test
    void callsDoNotWaitBehindTheWholeBacklog() {
        SyncBackend writer = withoutBroker("backlog:");
        for (int i = 0; i < 100; i++) {
            commit(writer, put("a", Payload.ofBytes(new byte[300_000])));
        }
        store.redis().call("ZUNIONSTORE", "backlog:outbox", "1", "backlog:outbox", "WEIGHTS", "0"); // makes all overdue
        CompletableFuture<SyncBackend> node = new CompletableFuture<>();
        CompletableFuture<Integer> sentBeforeReply = new CompletableFuture<>();
        AtomicInteger sent = new AtomicInteger();

        node.complete(restricted("backlog:")
                .broadcaster(new UnavailableBroadcaster() {
                    @Override
                    public boolean isAble() {
                        return node.isDone();
                    }

                    @Override
                    public void broadcast(String topic, List<Change> commit) {
                        if (sent.incrementAndGet() == 1) {
                            node.join().readClock().thenRun(() -> sentBeforeReply.complete(sent.get()));
                        }
                    }
                })
                .build());
        opened.add(0, node.join());

        assertThat(answer(sentBeforeReply)).isLessThan(20);
    }

    @Test
    void outageLosesNothingOfAPurgedTopic() {
        SyncBackend writer = withoutBroker("purged:");
        Change write = commit(writer, put("a", text("1"))).get(0);
        Change delete = commit(writer, Mutation.delete("a")).get(0);
        assertThat(answer(writer.admin().orElseThrow().purge(topic, delete.version(), 3_600_000)))
                .isTrue();

        drain("purged:");

        assertThat(sent("purged:")).containsOnly(write, delete);
    }

    @Test
    @DisplayName("F29: every commit beyond the limit is counted")
    void everyCommitBeyondTheLimitIsCounted() {
        SyncBackend writer = withoutBroker(restricted("full:").outboxLimit(1 << 20));
        for (int i = 0; i < 600; i++) {
            commit(writer, SHORT_LOG, put("", Payload.ofBytes(new byte[10_000])));
        }

        KafkaSyncBackend sender = drain("full:");

        assertThat(sender.info().details())
                .containsEntry(
                        BackendInfo.LOST_BROADCASTS,
                        String.valueOf(600 - sent("full:").size()));
    }

    @Test
    @DisplayName("F72: a Kafka topic of the default size works, and a value that does not fit is not committed")
    void defaultSizeWorks() throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic("given_x3A_stream_shared", 1, (short) 1)))
                    .all()
                    .get();
        }
        KafkaSyncBackend node = connected(store.on(redis().prefix("given:")).createTopics(false));
        int room = 1_047_999;

        assertThatThrownBy(() -> commit(node, put("a", Payload.ofBytes(new byte[room + 1]))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("1048000 bytes", "at most " + room, "max.message.bytes");
        assertThat(answer(node.read(topic, Selection.none())).head()).isEqualTo(Version.ABSENT);
        commit(node, put("a", Payload.ofBytes(new byte[room])));
        assertThat(awaitRecords("given_x3A_stream_shared", 1).get(0).value()).hasSize(room);
    }

    @Test
    void oversizedValueDoesNotFailTheWritesOfItsBatch() throws Exception {
        try (Admin admin = admin()) {
            NewTopic small = new NewTopic("batch_x3A_stream_shared", 1, (short) 1);
            admin.createTopics(List.of(small.configs(Map.of("max.message.bytes", "100000"))))
                    .all()
                    .get();
        }
        KafkaSyncBackend node = connected(store.on(redis().prefix("batch:")).createTopics(false));
        try (SyncService service = SyncService.builder(node).build()) {
            SyncMap<String> map = service.map(Topic.of(topic, String.class));
            store.redis().call("CLIENT", "PAUSE", "200"); // lets the writes queue up
            var writes = IntStream.range(0, 9)
                    .mapToObj(i -> map.putAsync("k" + i, "x".repeat(i == 4 ? 100_000 : 1)))
                    .toList();

            for (int i = 0; i < writes.size(); i++) {
                if (i == 4) {
                    assertThat(writes.get(i))
                            .failsWithin(BOUND)
                            .withThrowableThat()
                            .withMessageContaining("100002 bytes");
                } else {
                    assertThat(writes.get(i)).succeedsWithin(BOUND);
                }
            }
        }
    }

    @Test
    void brokerWithoutDescribeConfigsReceivesRecords() {
        try (KafkaRelay relay = new KafkaRelay();
                KafkaBroker broker =
                        EmbeddedKafka.launch("advertised.listeners=PLAINTEXT://" + relay.bootstrapServers())) {
            relay.forwardTo(broker);
            relay.onResponse(response -> {
                if (response instanceof ApiVersionsResponseData versions) {
                    versions.apiKeys().removeIf(api -> api.apiKey() == ApiKeys.DESCRIBE_CONFIGS.id);
                }
            });
            try (KafkaSyncBackend node = connected(KafkaSyncBackend.builder(
                            redis().prefix("blind:"), Map.of("bootstrap.servers", relay.bootstrapServers()))
                    .partitions(1))) {
                follow(node);
                commit(node, put("a", text("1")));

                eventually().until(() -> KafkaStore.delivered(node) > 0);
                assertThatThrownBy(() -> commit(node, put("a", Payload.ofBytes(new byte[1 << 20]))))
                        .hasMessageContaining("max.message.bytes");
            }
        }
    }

    /** Uses the ACL that the manual of every release recommends. */
    private static RedisSyncBackend.Builder restricted(String prefix) {
        String user = prefix.replace(":", "");
        store.redis()
                .call("ACL SETUSER %s on >secret ~%2$s* resetchannels &%2$s* +@all -@admin -@dangerous +info"
                        .formatted(user, prefix)
                        .split(" "));
        RedisURI uri = RedisURI.create(
                "redis://" + user + ":secret@127.0.0.1:" + store.redis().port());
        return RedisSyncBackend.builder(store.driver(), uri).prefix(prefix).sweep(Duration.ofMillis(50));
    }

    private SyncBackend withoutBroker(String prefix) {
        return withoutBroker(restricted(prefix));
    }

    private SyncBackend withoutBroker(RedisSyncBackend.Builder builder) {
        SyncBackend writer = builder.withoutSweeps()
                .broadcaster(new UnavailableBroadcaster())
                .build();
        opened.add(0, writer);
        return writer;
    }

    /** Starts a node, and waits until it has emptied every key of the outbox. */
    private KafkaSyncBackend drain(String prefix) {
        KafkaSyncBackend sender = connected(store.on(restricted(prefix)));
        eventually()
                .untilAsserted(() -> assertThat((List<?>) store.redis().call("KEYS", prefix + "outbox*"))
                        .isEmpty());
        return sender;
    }

    private Set<Change> sent(String prefix) {
        return records(TopicNames.escaped(prefix) + "stream_shared").stream()
                .map(RecordFormat::change)
                .collect(Collectors.toSet());
    }
}
