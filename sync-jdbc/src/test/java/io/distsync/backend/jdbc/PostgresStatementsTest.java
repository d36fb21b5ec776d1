package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.jdbc.PostgresNodes.Node;
import io.distsync.backend.jdbc.internal.feed.Notice;
import io.distsync.backend.jdbc.internal.postgres.LogRecord;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.net.Traffic;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Counts the statements of locks and subscriptions. */
@ServerTest
@FullBuildTest
class PostgresStatementsTest {

    private static final Topic<String> MAP = Topic.of("map", String.class);

    private final PostgresServer server = PostgresServer.shared();

    @AutoClose
    private final PostgresNodes nodes = new PostgresNodes(server);

    @Test
    void aContendedLockCostsAtMostTenStatementsPerGrant() throws Exception {
        assertThat(statementsPerGrant(service -> {
                    SyncLocks locks = nodes.closing(SyncLocks.using(service));
                    return () -> locks.tryLockAsync("lock", BOUND).thenApply(Optional::orElseThrow);
                }))
                .isLessThanOrEqualTo(10);
    }

    @Test
    void aReleasedPermitDoesNotReachEveryWaiter() throws Exception {
        assertThat(statementsPerGrant(service -> {
                    SyncSemaphore semaphore =
                            nodes.closing(SyncSemaphores.using(service)).semaphore("semaphore", 1);
                    return () -> semaphore.tryAcquireAsync(BOUND).thenApply(Optional::orElseThrow);
                }))
                .isLessThanOrEqualTo(12);
    }

    @Test
    void aNewLockNameCostsAtMostFourStatementsAfterATopicWasDropped() {
        server.execute(nodes.database, "UPDATE sync_store SET dropped_epoch = 1");
        Node node = nodes.startQuiet();
        SyncLocks locks = nodes.closing(SyncLocks.using(node.service()));
        nodes.proxy.reset();

        locks.tryLock("new", BOUND).orElseThrow().close();
        node.backend().close();

        assertThat(nodes.proxy.traffic().calls("sync_commit(")).isEqualTo(2);
        assertThat(nodes.proxy.traffic().calls("pg_notify(")).isLessThanOrEqualTo(2);
    }

    @Test
    void theFirstCommitOfADroppedTopicIsNotAppliedAgain() {
        JdbcFixture store = nodes.closing(new JdbcFixture(server, "postgres"));
        store.execute("UPDATE sync_store SET dropped_epoch = 1");
        SyncBackend backend = store.open();
        Version origin = eventually().until(backend::origin, version -> version.link() != 0);
        Commit commit = new Commit(
                "idle",
                new RequestId(1, 1),
                origin,
                List.of(),
                List.of(Mutation.add("sum", 1)),
                Selection.none(),
                TopicOptions.defaults().withIdleMillis(1_000));
        Supplier<CommitResult> send =
                () -> backend.commit(commit).toCompletableFuture().join();
        assertThat(List.of(send.get(), send.get()))
                .allMatch(result -> result instanceof CommitResult.Committed
                        && result.head().revision() == 1);

        store.advance(Duration.ofSeconds(1));
        store.advance(store.secondLook());

        assertThat(List.of(send.get(), send.get())).hasOnlyElementsOfType(CommitResult.TooOld.class);
    }

    @Test
    void followersOfAWholeTopicShareOneReadPerChange() {
        SyncMap<String> map = nodes.startQuiet().service().map(MAP);
        Node reader = nodes.startQuiet();
        map.put("key", "first");
        List<List<String>> followers = Stream.of(Scope.entries(), Scope.entries(), Scope.keys(Set.of("key")))
                .map(scope -> follow(reader, scope))
                .toList();
        nodes.proxy.reset();

        for (int i = 1; i <= 10; i++) {
            int changes = i;
            map.put("key", "value");
            eventually().until(() -> followers.stream().allMatch(keys -> keys.size() == changes));
        }

        assertThat(reads()).isEqualTo(10);
    }

    @Test
    void aFollowerOfAKeyReadsOnlyForThatKeyAlsoIfNoticesAreReordered() throws SQLException {
        commitSilently("first");
        Node reader = nodes.startQuiet();
        List<String> keys = follow(reader, Scope.keys(Set.of("key")));
        Notice a = commitSilently("a");
        Notice b = commitSilently("b");
        nodes.proxy.reset();

        send(b.toLine(), "map nonsense", a.toLine(), b.toLine());
        send(commitSilently("key").toLine());

        eventually().until(() -> keys.equals(List.of("key")));
        assertThat(reads()).isOne();
    }

    @Test
    void aLostNoticeDoesNotHideAChange() throws SQLException {
        commitSilently("first");
        List<String> keys = follow(nodes.startListening(Duration.ofMillis(500)), Scope.keys(Set.of("key")));

        commitSilently("key");
        send(commitSilently("other").toLine());

        eventually().until(() -> keys.equals(List.of("key")));
    }

    @Test
    void aFalseNoticeAndANoticeOfAnOlderReleaseDoNotHideAChange() throws SQLException {
        commitSilently("first");
        List<String> keys = follow(nodes.startQuiet(), Scope.keys(Set.of("key")));

        Notice real = commitSilently("key");
        send(new Notice("map", real.head(), real.previousLink(), Set.of(-1)).toLine(), real.toLine());
        eventually().until(() -> keys.size() == 1);

        send(Notice.ofHead("map", commitSilently("key").head()).toLine());
        eventually().until(() -> keys.size() == 2);
    }

    @Test
    void aNoticeBeginsWithTheFieldsOfOlderReleasesAndHasNoKey() throws SQLException {
        Notice notice = commitSilently("key");
        Version head = notice.head();

        assertThat(notice.toLine()).isEqualTo("map %d 1 %d %d 1006", head.epoch(), head.link(), notice.previousLink());
    }

    /** Queues ten nodes, and lets each holder release and queue again. Leaves out the periodic renewals. */
    private double statementsPerGrant(Function<SyncService, Supplier<CompletableFuture<AutoCloseable>>> recipe)
            throws Exception {
        var contenders = Stream.generate(() -> recipe.apply(nodes.startQuiet().service()))
                .limit(10)
                .toList();
        List<CompletableFuture<AutoCloseable>> requests =
                new ArrayList<>(contenders.stream().map(Supplier::get).toList());
        int grants = 20;
        for (int i = -contenders.size(); i < grants; i++) {
            int holder = eventually()
                    .until(
                            () -> IntStream.range(0, requests.size())
                                    .filter(n -> requests.get(n).isDone())
                                    .findAny(),
                            OptionalInt::isPresent)
                    .orElseThrow();
            if (i == 0) {
                nodes.proxy.reset();
            } // every node has queued again
            requests.get(holder).join().close();
            requests.set(holder, contenders.get(holder).get());
        }
        Traffic traffic = nodes.proxy.traffic();
        long renewals = Math.min(grants, traffic.calls("sync_renew("));
        long waits = traffic.calls("sync_await_removals(");
        return (reads() + waits + traffic.calls("sync_commit(") + traffic.calls("pg_notify(") + renewals)
                / (double) grants;
    }

    private long reads() {
        return nodes.proxy.traffic().calls("sync_read(") + nodes.proxy.traffic().calls("sync_history(");
    }

    /** Returns the live list of the keys that change after the snapshot. */
    private static List<String> follow(Node node, Scope scope) {
        List<String> keys = new CopyOnWriteArrayList<>();
        CompletableFuture<Version> snapshot = new CompletableFuture<>();
        node.service().map(MAP).follow(scope, Version.ABSENT, new MapListener<>() {
            @Override
            public void onSnapshot(List<MapEntry<String>> entries, Version head) {
                snapshot.complete(head);
            }

            @Override
            public void onChanges(List<MapChange<String>> changes) {
                changes.forEach(change -> keys.add(change.key()));
            }
        });
        snapshot.join();
        return keys;
    }

    /** Commits in a transaction that announces nothing, and returns the missing notice. */
    private Notice commitSilently(String key) throws SQLException {
        DataSource source = server.dataSource(nodes.database);
        try (JdbcSyncBackend backend =
                        JdbcSyncBackend.builder(source).withoutSweeps().build();
                Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            Mutation put = Mutation.put(key, Payload.ofBytes("\"value\"".getBytes(StandardCharsets.UTF_8)));
            var result = (CommitResult.Committed) backend.join(connection)
                    .commit(Commit.of(
                            "map", new RequestId(1, System.nanoTime()), Version.ABSENT, List.of(), List.of(put)));
            connection.commit();
            return Notice.ofCommit("map", LogRecord.changes(result.outcomes(), true));
        }
    }

    private void send(String... lines) {
        server.execute(
                nodes.database,
                "NOTIFY distsync_" + Integer.toHexString("public".hashCode()) + ", '" + String.join("\n", lines) + "'");
    }
}
