package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.wait.Waits;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the bytes that Redis sends to a node with many or large views. */
@ServerTest
@Timeout(120)
@FullBuildTest
class RedisReadVolumeTest extends RedisTestCase {

    private static final Topic<String> MAP = topic("map");

    /** The window and the small reads, with room for heartbeats and sweeps. */
    private static final long MAX_IN_FLIGHT = 2_700_000;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final CountingProxy link = open(CountingProxy.to(server.port(), Protocol.REDIS));
    private final SyncService writer = service(open(redis(server.port()).build()));

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    @DisplayName("F38: a first read waits while earlier views load on a slow link")
    void firstReadsOutlastTheTimeoutBehindOtherViews() {
        link.bandwidth(80_000_000);
        assertFirstReadsAreRight(100, Duration.ofSeconds(2));
    }

    @Test
    @DisplayName("F38: views load although their sum exceeds the memory that Redis grants its clients")
    void viewsLoadWithinTheClientMemoryOfRedis() {
        Machine.assume(
                String.valueOf(server.call("CONFIG", "GET", "maxmemory-clients"))
                        .contains("maxmemory"),
                "needs Redis 7");
        server.call("CONFIG", "SET", "maxmemory-clients", "25mb");
        opened.add(() -> server.call("CONFIG", "SET", "maxmemory-clients", "0"));
        link.bandwidth(80_000_000);
        assertFirstReadsAreRight(300, Duration.ofSeconds(5));
    }

    @Test
    void laterPageOfAMapNeedsOneCommandForSixteenEntries() {
        writer.map(MAP).commit(commit -> IntStream.range(0, 256).forEach(i -> commit.put("k" + i, "value")));
        server.call("CONFIG", "RESETSTAT");

        assertThat(writer.map(MAP)
                        .read(new Selection.Range("", "a", 1_000, Selection.Order.ASCENDING))
                        .entries())
                .hasSize(256);

        assertThat(Pattern.compile("cmdstat_hm?get:calls=(\\d+)")
                        .matcher(String.valueOf(server.call("INFO", "commandstats")))
                        .results()
                        .mapToInt(calls -> Integer.parseInt(calls.group(1)))
                        .sum())
                .isBetween(16, 24);
    }

    private void assertFirstReadsAreRight(int views, Duration timeout) {
        String value = "x".repeat(400_000);
        IntStream.range(0, views).forEach(i -> writer.send(topic("t" + i), value));
        SyncBackend backend = open(redis(link.port()).build());
        RecordingSubscription witness = witness(backend);
        SyncService node = open(SyncService.builder(backend).timeout(timeout).build());

        List<DistributedSync<String>> handles = new ArrayList<>();
        IntStream.range(0, views).forEach(i -> handles.add(0, node.sync(topic("t" + i))));

        assertThat(handles.stream().filter(handle -> handle.get().equals(value)).count())
                .as("right first reads")
                .isEqualTo(views);
        assertThat(witness.wasLost()).as("reconnected").isFalse();
        assertThat(link.peakBacklog()).isLessThan(MAX_IN_FLIGHT);
        assertThat(link.traffic().bytesReceived()).isLessThan(views * 420_000L);
    }

    @Test
    @DisplayName("F38: maps and logs with values of mixed sizes arrive in bounded portions")
    void snapshotsAndLogsArriveInBoundedPortions() {
        List<String> topics = List.of("a", "b", "c");
        int[] sizes = {10, 1_000_000, 300_000, 300_000, 5_000, 10, 700_000};
        int entries = 2 * sizes.length;
        for (String name : topics) {
            SyncMap<String> map = writer.map(topic(name));
            IntStream.range(0, entries).forEach(i -> map.put("k" + i, "x".repeat(sizes[i % sizes.length])));
        }
        link.bandwidth(400_000_000);
        SyncBackend backend = open(redis(link.port()).build());
        SyncService node = service(backend);

        List<MapReplica<String>> replicas =
                topics.stream().map(name -> node.map(topic(name)).replica()).toList();
        List<RecordingSubscription> logs = topics.stream()
                .map(name -> open(RecordingSubscription.follow(backend, name, Scope.log())))
                .toList();

        eventually().untilAsserted(() -> {
            assertThat(replicas)
                    .allSatisfy(
                            replica -> assertThat(replica.entries().keySet()).hasSize(entries));
            assertThat(logs).allSatisfy(log -> assertThat(log.changes().size()).isEqualTo(entries));
        });
        assertThat(link.peakBacklog()).isLessThan(MAX_IN_FLIGHT);
    }

    @Test
    @DisplayName("F38: a connection is alive while its heartbeat waits behind messages")
    void connectionThatDeliversIsAlive() {
        SyncBackend backend =
                open(redis(link.port()).heartbeat(Duration.ofMillis(500)).build());
        RecordingSubscription received = open(RecordingSubscription.follow(backend, MAP.name(), Scope.entries()));
        eventually().until(received::isCurrent);
        link.bandwidth(8_000_000);

        IntStream.range(0, 70).forEach(i -> writer.map(MAP).put("k", "x".repeat(50_000)));

        eventually().untilAsserted(() -> assertThat(received.changes().size()).isEqualTo(70));
        assertThat(received.wasLost()).as("reconnected").isFalse();
    }

    @Test
    @DisplayName("F38: a connection is alive while one value takes longer than three heartbeats")
    void connectionThatDeliversPartOfAValueIsAlive() {
        writer.map(MAP).put("k", "x".repeat(900_000));
        SyncBackend backend =
                open(redis(link.port()).heartbeat(Duration.ofMillis(500)).build());
        RecordingSubscription witness = witness(backend);
        link.bandwidth(3_000_000);

        assertThat(answer(backend.read(MAP.name(), Selection.keys(List.of("k"))))
                        .entries())
                .hasSize(1);
        assertThat(witness.wasLost()).as("reconnected").isFalse();
    }

    @Test
    @DisplayName("F13: requests that a node sends are no sign of life")
    void silentConnectionIsDetectedDespiteRequests() {
        FaultProxy faults = open(FaultProxy.to(server.port()));
        SyncBackend backend =
                open(redis(faults.port()).heartbeat(Duration.ofMillis(500)).build());
        RecordingSubscription witness = witness(backend);
        faults.holdRepliesTo("kv:{silent}"); // The channel connection stays alive.

        eventually().until(() -> {
            var unused = backend.read("silent", Selection.none());
            return witness.wasLost();
        });
    }

    @ParameterizedTest(name = "disconnected meanwhile: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("F32: a node with many handles receives the changes of another key once")
    void handlesShareTheChanges(boolean disconnects) {
        FaultProxy faults = open(FaultProxy.to(link.port()));
        SyncBackend backend = open(redis(faults.port()).build());
        List<DistributedSync<String>> handles = handles(backend);
        if (disconnects) {
            faults.refuse(true);
            faults.cut();
            eventually().until(() -> backend.info().unreachableSince() != null);
        }
        link.reset();

        IntStream.range(0, 10).forEach(i -> writer.map(MAP).put("other", "x".repeat(70_000)));
        faults.refuse(false);

        assertChangesArrivedOnce(handles);
    }

    @ParameterizedTest(name = "records are lost: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("F32: reordered or lost broadcasts make a node with many handles read each change at most once")
    void handlesShareTheRepairOfABroadcast(boolean losesRecords) {
        RedisSyncBackend backend =
                open(redis(link.port()).broadcaster(new ManualBroadcaster()).build());
        SyncBackend sender =
                open(redis(server.port()).broadcaster(new ManualBroadcaster()).build());
        List<DistributedSync<String>> handles = handles(backend);
        link.reset();

        SyncMap<String> map = service(sender).map(MAP);
        IntStream.range(0, 10).forEach(i -> map.put("other", "x".repeat(70_000)));
        List<Change> records = new ArrayList<>();
        for (Version at = Version.ABSENT;
                records.size() < 10;
                at = records.get(records.size() - 1).version()) {
            records.addAll(((History.Changes) answer(sender.history(MAP.name(), at, 10))).changes());
        }
        for (int i : losesRecords ? List.of(0, 2, 3, 7) : List.of(1, 0, 3, 2, 9, 8, 7, 6, 5, 4)) {
            backend.outbox().deliver(MAP.name(), List.of(records.get(i)));
        }

        assertChangesArrivedOnce(handles);
    }

    private List<DistributedSync<String>> handles(SyncBackend backend) {
        SyncMap<String> map = service(backend).map(MAP);
        List<DistributedSync<String>> handles =
                IntStream.range(0, 200).mapToObj(i -> map.sync("k" + i)).toList();
        eventually()
                .until(() -> handles.stream().allMatch(handle -> handle.status().state() == FeedState.CURRENT));
        return handles;
    }

    /** A handle that shows a later write has passed the ten changes. */
    private void assertChangesArrivedOnce(List<DistributedSync<String>> handles) {
        writer.map(MAP).commit(commit -> IntStream.range(0, handles.size()).forEach(i -> commit.put("k" + i, "end")));
        eventually()
                .until(() -> handles.stream().allMatch(handle -> handle.get().equals("end")));
        assertThat(link.traffic().bytesReceived()).isLessThan(800_000);
    }

    private RecordingSubscription witness(SyncBackend backend) {
        RecordingSubscription witness = open(RecordingSubscription.follow(backend, "witness", Scope.entries()));
        eventually().until(witness::isCurrent);
        return witness;
    }

    private static Topic<String> topic(String name) {
        return Topic.of(name, String.class).withInitial(() -> "");
    }

    private static RedisSyncBackend.Builder redis(int port) {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", port));
    }

    private SyncService service(SyncBackend backend) {
        return open(SyncService.builder(backend).timeout(Waits.BOUND).build());
    }

    private <C extends AutoCloseable> C open(C resource) {
        opened.add(0, resource);
        return resource;
    }

    /** A broadcaster whose records the test delivers. */
    private static final class ManualBroadcaster implements Broadcaster {

        @Override
        public boolean isAble() {
            return false;
        }

        @Override
        public boolean brings(String topic) {
            return true;
        }

        @Override
        public void broadcast(String topic, List<Change> commit) {}
    }
}
