package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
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
import io.distsync.backend.SyncBackend;
import io.distsync.internal.deployment.NodeState;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests subscriptions with many handles, large values and bursts. */
@ServerTest
class PostgresFeedTest {

    private static final String TOPIC = "map";
    private static final LeaseRule HOUR = LeaseRule.fixed(Duration.ofHours(1));
    private static final int LARGE = 70_000;

    private final PostgresServer server = PostgresServer.shared();
    private final AtomicLong requests = new AtomicLong();

    @AutoClose
    private final JdbcFixture store = new JdbcFixture(server, "postgres");

    private final SyncBackend writer = store.open();

    @Test
    @DisplayName("F32: 200 handles read as much as one, also after a reconnect")
    void readsDoNotGrowWithTheHandles() {
        Received one = receivedBy(1);
        Received many = receivedBy(200);

        assertThat(List.of(one.connected(), many.connected())).allMatch(bytes -> bytes < LARGE);
        assertThat(many.reconnected()).isBetween(10L * LARGE, one.reconnected() * 11 / 10);
    }

    /** The bytes that a node receives for ten large values of another key and one small value of a handle. */
    private record Received(long connected, long reconnected) {}

    private Received receivedBy(int handles) {
        Topic<String> topic = Topic.of("handles" + handles, String.class).withInitial(() -> "");
        try (CountingProxy counter = CountingProxy.to(server.port(), Protocol.POSTGRES);
                FaultProxy link = FaultProxy.to(counter.port());
                JdbcSyncBackend backend = store.builder(link.port())
                        .heartbeat(Duration.ofMinutes(1))
                        .sweep(Duration.ofMinutes(1))
                        .build();
                SyncService reader = SyncService.using(backend)) {
            put(topic.name(), "key", handles, 1, LeaseRule.none());
            List<DistributedSync<String>> views = IntStream.range(0, handles)
                    .mapToObj(i -> reader.map(topic).sync("key" + i))
                    .toList();
            views.forEach(view -> eventually()
                    .pollDelay(Duration.ZERO)
                    .until(() -> view.status().isCurrent()));

            counter.reset();
            writeBesideTheHandles(topic, 2);
            eventually().until(() -> views.get(0).get().length() == 2);
            long connected = counter.traffic().bytesReceived();

            link.refuse(true);
            link.cut();
            eventually().until(() -> backend.info().unreachableSince() != null);
            writeBesideTheHandles(topic, 3);
            counter.reset();
            link.refuse(false);
            eventually().untilAsserted(() -> {
                assertThat(views).allMatch(view -> view.status().isCurrent());
                assertThat(views.get(0).get()).hasSize(3);
            });
            return new Received(connected, counter.traffic().bytesReceived());
        }
    }

    private void writeBesideTheHandles(Topic<String> topic, int length) {
        IntStream.range(0, 10).forEach(i -> put(topic.name(), "other", 1, LARGE, LeaseRule.none()));
        put(topic.name(), "key", 1, length, LeaseRule.none());
    }

    @Test
    @DisplayName("F39: the log keeps a burst of expiries for 30 seconds, also beside other commits")
    void logKeepsABurstOfExpiries() {
        put(TOPIC, "seat", 3_000, 1, HOUR);
        SyncBackend reader = store.open();
        Recorder recorder = new Recorder().follow(reader, TOPIC);
        store.cut(reader);

        store.advance(Duration.ofHours(2));
        store.advance(Duration.ofSeconds(29));
        put(TOPIC, "other", 1_500, 1, LeaseRule.none());
        store.heal(reader);

        recorder.awaitExpiries(3_000);
        store.advance(Duration.ofSeconds(1));
        put(TOPIC, "other", 1_500, 1, LeaseRule.none());
        assertThat(store.holds("NOT EXISTS (SELECT FROM sync_log WHERE kinds = 'e')"))
                .isTrue();
    }

    @Test
    @FullBuildTest
    @DisplayName("F39: 100,000 expiries reach a listener on another node beside traffic")
    void hundredThousandExpiriesArriveBesideTraffic() {
        put(TOPIC, "seat", 100_000, 1, HOUR);
        AtomicInteger expiries = new AtomicInteger();
        AtomicInteger writes = new AtomicInteger();
        try (SyncService reader = SyncService.using(store.open())) {
            SyncMap<String> map = reader.map(Topic.of(TOPIC, String.class));
            map.follow(
                    Scope.entries(),
                    Version.ABSENT,
                    changes -> changes.forEach(
                            change -> (change.cause() == Cause.EXPIRED ? expiries : writes).incrementAndGet()));
            eventually().until(() -> writes.get() == 100_000);
            AtomicBoolean stopped = new AtomicBoolean();
            CompletableFuture<Boolean> traffic = Contention.inThread(() -> {
                while (!stopped.get()) {
                    put(TOPIC, "other", 1, 1, LeaseRule.none());
                }
                return true;
            });

            try {
                store.execute(
                        "UPDATE clock SET now = now + " + Duration.ofHours(2).toMillis());

                eventually().untilAsserted(() -> assertThat(expiries).hasValue(100_000));
            } finally {
                stopped.set(true);
            }
            join(traffic);
            assertThat(writes).hasValueGreaterThan(100_000);
        }
    }

    @ParameterizedTest(name = "overdue entries: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("F38: a page of a snapshot ends after 4 MiB, and counts against the budget")
    void pagesOfASnapshotAreBounded(boolean withOverdueEntries) {
        int valueBytes = 1_000_000;
        try (JdbcSyncBackend reader =
                store.builder(server.port()).withoutSweeps().build()) {
            IntStream.range(0, 12).forEach(i -> put(TOPIC, "large" + i, 1, valueBytes, LeaseRule.none()));
            put(TOPIC, "expiring", withOverdueEntries ? 3 : 0, 1, HOUR);
            writer.close(); // it would sweep
            store.execute("UPDATE clock SET now = now + " + Duration.ofHours(2).toMillis());
            Queue<Long> charged = new ConcurrentLinkedQueue<>();

            Recorder recorder = new Recorder() {
                @Override
                public void onSnapshot(Page page) {
                    charged.add(NodeState.of(reader).memoryBudget().used());
                    super.onSnapshot(page);
                }
            }.follow(reader, TOPIC);

            assertThat(recorder.pageSizes).containsExactly(5, 5, 2);
            assertThat(charged.element()).isGreaterThanOrEqualTo(5L * valueBytes);
            eventually().until(() -> NodeState.of(reader).memoryBudget().used() == 0);
        }
    }

    @Test
    @DisplayName("F38: large views that open together leave the connection alive, and let a commit pass")
    void largeViewsNeitherBreakTheConnectionNorStarveACommit() {
        int views = 60;
        IntStream.range(0, views).forEach(i -> put("view" + i, "key", 1, 400_000, LeaseRule.none()));
        try (FaultProxy link = FaultProxy.to(server.port());
                JdbcSyncBackend reader = store.builder(link.port()).build()) {
            reader.connect();
            Recorder recorder = new Recorder();
            recorder.follow(reader, TOPIC);
            link.delay(Duration.ofMillis(2));

            IntStream.range(0, views)
                    .forEach(i -> reader.follow("view" + i, Version.ABSENT, Scope.entries(), recorder));
            eventually().pollInterval(Duration.ofMillis(1)).until(() -> recorder.pageSizes.size() > 1);
            int loadedBeforeTheCommit =
                    join(reader.commit(commit("other", Version.ABSENT, List.of(Mutation.add("sum", 1))))
                            .thenApply(result -> recorder.pageSizes.size()));

            eventually().until(() -> recorder.pageSizes.size() == views + 1);
            assertThat(loadedBeforeTheCommit).isLessThan(views);
            assertThat(recorder.states).doesNotContain(FeedState.STALE);
        }
    }

    @Test
    @DisplayName("F33: the feed keeps up with a load that outlasts the log, also if a page arrives during a commit")
    void feedKeepsUpDuringALoad() {
        int pages = 20;
        put(TOPIC, "key", pages * Limits.MAX_PAGE, 1, LeaseRule.none());
        CompletableFuture<Boolean> occupied = new CompletableFuture<>();
        CompletableFuture<Boolean> insideCommit = new CompletableFuture<>();
        Recorder load = new Recorder() {
            @Override
            public void onSnapshot(Page page) {
                put(TOPIC, "key", 200, 2, LeaseRule.none());
                super.onSnapshot(page);
            }
        };
        try (JdbcSyncBackend reader =
                store.builder(server.port()).connections(3).build()) { // one read at a time
            new Recorder() {
                @Override
                public void onChanges(List<Change> commit) {
                    if (insideCommit.complete(true)) {
                        new Recorder().follow(reader, "read-after-the-first-page");
                    }
                }
            }.follow(reader, TOPIC);
            reader.follow("read-before-the-first-page", Version.ABSENT, Scope.entries(), new Recorder() {
                @Override
                public void onSnapshot(Page page) {
                    occupied.complete(true);
                    join(insideCommit);
                }
            });
            join(occupied);

            reader.follow(TOPIC, Version.ABSENT, Scope.entries(), load);
            put(TOPIC, "key", 1, 2, LeaseRule.none());

            eventually().until(() -> load.changes.size() == pages * 200 || load.resets.get() > 0);
            assertThat(load.resets).hasValue(0);
            assertThat(load.pageSizes).hasSize(pages);
        }
    }

    /** Puts JSON strings under numbered keys. */
    private void put(String topic, String prefix, int entries, int length, LeaseRule lease) {
        Payload value = Payload.ofBytes(('"' + "x".repeat(length) + '"').getBytes(StandardCharsets.UTF_8));
        for (int from = 0; from < entries; from += Limits.MAX_MUTATIONS) {
            List<Mutation> puts = IntStream.range(from, Math.min(entries, from + Limits.MAX_MUTATIONS))
                    .mapToObj(i -> Mutation.put(prefix + i, value, lease))
                    .toList();
            Version head = join(writer.read(topic, Selection.none())).head();
            assertThat(join(writer.commit(commit(topic, head, puts)))).isInstanceOf(CommitResult.Committed.class);
        }
    }

    private Commit commit(String topic, Version known, List<Mutation> mutations) {
        return Commit.of(topic, new RequestId(1, requests.incrementAndGet()), known, List.of(), mutations);
    }

    private static class Recorder implements ChangeListener {

        final Queue<Integer> pageSizes = new ConcurrentLinkedQueue<>();
        final Queue<Change> changes = new ConcurrentLinkedQueue<>();
        final Queue<FeedState> states = new ConcurrentLinkedQueue<>();
        final AtomicInteger resets = new AtomicInteger();

        Recorder follow(SyncBackend backend, String topic) {
            backend.follow(topic, Version.ABSENT, Scope.entries(), this);
            eventually().until(() -> states.contains(FeedState.CURRENT) || resets.get() > 0);
            return this;
        }

        void awaitExpiries(int count) {
            eventually().until(() -> changes.size() >= count || resets.get() > 0);
            assertThat(changes.stream()
                            .filter(change -> change.cause() == Cause.EXPIRED)
                            .count())
                    .isEqualTo(count);
        }

        @Override
        public void onSnapshot(Page page) {
            pageSizes.add(page.entries().size());
        }

        @Override
        public void onChanges(List<Change> commit) {
            changes.addAll(commit);
        }

        @Override
        public void onReset(Version from, Version to) {
            resets.incrementAndGet();
        }

        @Override
        public void onState(FeedState state) {
            states.add(state);
        }
    }
}
