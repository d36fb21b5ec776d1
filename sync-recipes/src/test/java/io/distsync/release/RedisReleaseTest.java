package io.distsync.release;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.faults.ObservedTurns;
import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.backend.redis.BulkWriter;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the release compatibility suite in Redis mode. */
class RedisReleaseTest extends ReleaseConformance {

    /** The time that both nodes need to detect the server's new replication id and agree on it. */
    private static final Duration AGREEMENT = Duration.ofSeconds(4);

    RedisReleaseTest() {
        super(Mode.REDIS);
    }

    /** Redis changes its replication id when its first replica connects. The nodes detect that at different times. */
    @Test
    @Order(Integer.MAX_VALUE - 1) // runs late because it affects all topics
    void firstReplicaOpensNoEpoch() {
        RedisServer redis = ((Servers) servers).redis();
        current.increment("replicated", 1);
        String id = replicationId(redis);
        Set<Long> epochs = new HashSet<>(Set.of(current.head("replicated").epoch()));
        try (RedisServer replica = RedisServer.start(Durability.NONE)) {
            replica.call("REPLICAOF", "127.0.0.1", String.valueOf(redis.port()));
            eventually().until(() -> !replicationId(redis).equals(id));

            eventually().during(AGREEMENT).untilAsserted(() -> {
                for (Node node : List.of(published, current)) {
                    node.increment("replicated", 1);
                    epochs.add(node.head("replicated").epoch());
                }
                assertThat(epochs).hasSize(1);
            });
        }
    }

    /**
     * The published node writes during every run of the function, until it has done so within a turn. It
     * may wait for that turn to expire.
     */
    @Test
    void publishedNodeOvertakesTurnsAndNoUpdateIsLost() {
        int updates = 20;
        published.listen("contended");
        AtomicInteger turns = new AtomicInteger();
        AtomicInteger overtaking = new AtomicInteger();
        AtomicBoolean overtakenInTurn = new AtomicBoolean();
        CompletableFuture<Void> third = CompletableFuture.runAsync(() -> current.increment("contended", updates));
        try (SyncBackend backend = ObservedTurns.of(servers.openDirect(), topic -> turns.incrementAndGet());
                SyncService service =
                        SyncService.builder(backend).timeout(BOUND).build()) {
            for (int i = 0; i < updates; i++) {
                turns.set(0);
                overtakenInTurn.set(false);
                service.optimisticUpdate(TopicNode.numbers("contended"), value -> {
                    if (!overtakenInTurn.getAndSet(turns.get() > 0)) {
                        published.increment("contended", 1);
                        overtaking.incrementAndGet();
                    }
                    return value + 1;
                });
            }
        }
        third.join();

        List<Long> all = LongStream.rangeClosed(1, 2L * updates + overtaking.get())
                .boxed()
                .toList();
        eventually()
                .untilAsserted(
                        () -> assertThat(published.receivedValues("contended")).isEqualTo(all));
    }

    @Test
    void publishedReleaseContinuesALoadedTopic() {
        Version head = new Version(1_000, 1, -1);
        Payload total = Payload.ofInteger(41);
        Change change =
                new Change(head, 0, "total", Version.ABSENT, total, Change.Cause.WRITE, new RequestId(1, 1), 0, 1);
        List<Entry> entries = List.of(new Entry("total", total, head, null));
        TopicOptions options = TopicOptions.defaults();
        try (SyncBackend backend = servers.openDirect()) {
            answer(backend.admin()
                    .orElseThrow()
                    .load(new TopicPart(
                            "loaded",
                            0,
                            true,
                            options,
                            Version.ABSENT,
                            List.of(change),
                            entries,
                            List.of(),
                            Map.of())));
        }
        current.follow("loaded", Version.ABSENT);

        Version next = published.commit("loaded", 1_000, head, 1, options);

        assertThat(next.epoch()).isGreaterThan(head.epoch());
        assertThat(published.stored("loaded")).isEqualTo(Map.of("total", "42"));
        eventually()
                .untilAsserted(() -> assertThat(current.deliveredChanges("loaded"))
                        .extracting(Contents.LoggedChange::version)
                        .containsExactly(head, next));
    }

    @Test
    void expiriesKeepARetentionThatThePublishedNodeHasRaised() {
        List<String> seats = IntStream.range(0, 128).mapToObj(i -> "seat-" + i).toList();
        TopicOptions raised = TopicOptions.defaults().withRetention(TopicOptions.Retention.changes(5_000));
        try (SyncBackend backend = servers.openDirect()) {
            BulkWriter writer = new BulkWriter(backend, "raised").retaining(256, 0);
            writer.commit(seats.stream()
                    .map(seat -> Mutation.add(seat, 1, LeaseRule.fixed(Duration.ofHours(1))))
                    .toList());
            for (int i = 0; i < 10; i++) {
                published.commit("raised", 2_000 + i, published.head("raised"), 64, raised);
            }

            seats.forEach(seat -> ((Servers) servers).redis().call("ZADD", "lease:{raised}", "1", seat));
            assertThat(answer(backend.read("raised", Selection.keys(seats))).entries())
                    .isEmpty();

            assertThat(writer.logged()).isEqualTo(128 + 640 + 128);
        }
    }

    private static String replicationId(RedisServer redis) {
        return String.valueOf(redis.call("INFO", "replication"))
                .lines()
                .filter(line -> line.startsWith("master_replid:"))
                .findFirst()
                .orElseThrow();
    }
}
