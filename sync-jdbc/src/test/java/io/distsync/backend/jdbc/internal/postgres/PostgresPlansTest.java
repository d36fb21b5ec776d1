package io.distsync.backend.jdbc.internal.postgres;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.Turns;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.postgres.PostgresVersion;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

/**
 * Tests that no statement scans a table or a topic. A node plans its statements while the tables are small, and repeats its
 * work after they have grown. The server must then have read fewer rows in total than a single scan would read.
 */
@ServerTest
class PostgresPlansTest {

    private static final int ROWS = 10_000;
    private static final Topic<String> MAP =
            Topic.of("map", String.class).withRetention(new TopicOptions.Retention(256, 1));

    /**
     * Adds rows to each table and index. The server does not count the work of this session. The new deadlines follow an
     * existing one, so that a heartbeat does not pass them while they are uncommitted.
     */
    private static final String GROW = """
            SET track_counts = off;
            INSERT INTO sync_topic (topic, epoch, next_epoch, base_epoch, incarnation, used_at, review_at)
                SELECT 'other-' || n, 1, 1, 1, 1, 1, sync_now() + 7200000 FROM generate_series(1, %1$d) n;
            INSERT INTO sync_entry (topic, key, epoch, revision, link, deadline, ttl, renewable, lease, payload)
                SELECT topic, key || int4send(n), epoch, revision, link, deadline + 60000, ttl, renewable, lease, payload
                FROM (SELECT * FROM sync_entry WHERE renewable LIMIT 1) leased, generate_series(1, %1$d) n;
            INSERT INTO sync_log (topic, revision, epoch, link, previous_epoch, previous_link, sender, sequence, digest,
                    logged_at, payload_bytes, kinds, keys, replaced, sums)
                SELECT topic, -n, 1, 1, 1, 1, sender, -n, 1, 1, 0, '', '{}', '{}', '{}'
                FROM (SELECT * FROM sync_log WHERE topic = 'map' AND sender IS NOT NULL LIMIT 1) own, generate_series(1, %1$d) n;
            INSERT INTO sync_place SELECT 'map', n, n, n, n, false, '{}' FROM generate_series(1, %1$d) n;
            INSERT INTO sync_fence SELECT 'map', int4send(n), 1, 1, 1 FROM generate_series(1, %1$d) n""".formatted(ROWS);

    /** The state of the tables when PostgreSQL collects their statistics. */
    enum Analyzed {
        NEVER,
        EMPTY,
        SMALL,
        LARGE
    }

    @Test
    void noStatementScansAfterSmallTablesWereAnalyzed() throws SQLException {
        assertNoScan(PostgresServer.shared(), Analyzed.SMALL);
    }

    @FullBuildTest
    @ParameterizedTest
    @NullSource
    @EnumSource
    void noStatementScansWithAnyStatistics(@Nullable PostgresVersion version) throws SQLException {
        PostgresServer.Builder builder = PostgresServer.builder();
        try (PostgresServer server = (version == null ? builder : builder.version(version)).start()) {
            for (Analyzed analyzed : Analyzed.values()) {
                assertNoScan(server, analyzed);
            }
        }
    }

    private static void assertNoScan(PostgresServer server, Analyzed analyzed) throws SQLException {
        String database = server.createDatabase();
        try (JdbcSyncBackend backend = JdbcSyncBackend.builder(server.dataSource(database))
                        .connections(1)
                        .heartbeat(Duration.ofMillis(100))
                        .build();
                SyncService service = SyncService.using(backend);
                Connection session = server.dataSource(database).getConnection()) {
            backend.connect();
            for (String table : List.of("sync_topic", "sync_entry", "sync_log", "sync_fence", "sync_place")) {
                server.execute(database, "ALTER TABLE " + table + " SET (autovacuum_enabled = off)");
            }
            if (analyzed == Analyzed.SMALL) {
                work(service, backend, "first");
            }
            if (analyzed == Analyzed.EMPTY || analyzed == Analyzed.SMALL) {
                analyze(server, database);
            }
            work(service, backend, "before");
            commitGroup(session, "before");
            waitInServer(session, 1);
            server.execute(database, GROW);
            if (analyzed == Analyzed.LARGE) {
                analyze(server, database);
            }
            work(service, backend, "after");
            commitGroup(session, "after");
            waitInServer(session, 2);
        }
        long rows = rowsRead(server, database);
        System.out.printf("%s, analyzed %s: %d rows read%n", server, analyzed, rows);
        assertThat(rows).as("the rows read with tables analyzed %s", analyzed).isLessThan(ROWS);
    }

    private static void analyze(PostgresServer server, String database) {
        server.execute(database, "VACUUM ANALYZE sync_store, sync_topic, sync_entry, sync_log, sync_fence, sync_place");
    }

    /** Makes the node run each kind of statement. */
    private static void work(SyncService service, JdbcSyncBackend backend, String round) {
        Topic<String> idle = Topic.of("idle", String.class).withIdleExpiry(Duration.ofMillis(1));
        service.send(idle, round);
        service.send(idle.withName("used").withIdleExpiry(Duration.ofHours(1)), round);
        try (SyncMap<String> map = service.map(MAP)) {
            Version token = map.put(round, "1", LeaseOptions.lease("holder", Duration.ofHours(1)))
                    .version();
            for (int i = 0; i < 4; i++) { // enough changes for a trim
                map.commit(commit -> {
                    commit.fence("fence", token).expectExists(round).select(Selection.first("", 3));
                    for (int key = 0; key < 50; key++) {
                        commit.put("key-" + key, "value").delete("key-" + key);
                    }
                });
            }
            Version head = map.commit(commit -> commit.putSequential("queue", "value", LeaseOptions.none())
                            .add("sum", 1))
                    .head();
            map.update(round, value -> value + "!");
            map.compareAndSet(round, token, "outdated");
            map.read(Selection.keys(round, "absent"));
            map.read(Selection.last(round, 3));
            map.read(new Selection.Range("", "a", 3, Selection.Order.ASCENDING));
            map.keepAlive(List.of(new Lease("map", round, "holder")));
            map.keepAlive(List.of(new Lease("map", round, "holder"), new Lease("map", "absent", "holder")));
            backend.history("map", head, 3).toCompletableFuture().join();

            administer(backend.admin().orElseThrow(), round);
            Turns.Place place = new Turns.Place("map", new RequestId(1, 1), List.of("contended"));
            answer(backend.turns().orElseThrow().request(place));
            answer(backend.turns().orElseThrow().request(place));
            backend.turns().orElseThrow().leave(place);

            map.put("read", "value", LeaseOptions.ttl(Duration.ofMillis(1)));
            eventually().until(() -> map.get("read").isEmpty());
            Set<String> ended = ConcurrentHashMap.newKeySet();
            map.follow(
                    Scope.log(),
                    head,
                    changes -> changes.stream()
                            .filter(change -> !change.versioned().present())
                            .forEach(change -> ended.add(change.key())));
            map.put("swept", "value", LeaseOptions.ttl(Duration.ofMillis(1)));
            eventually().until(() -> ended.contains("swept"));
        }
        eventually()
                .until(() -> backend.history("idle", Version.ABSENT, 1)
                                        .toCompletableFuture()
                                        .join()
                                instanceof History.Changes log
                        && log.head().isAbsent());
    }

    /** A node forms a group only by chance, so a session of the test sends it. */
    private static void commitGroup(Connection session, String round) throws SQLException {
        PostgresDialect dialect = new PostgresDialect("public", Duration.ZERO, true, false);
        PostgresDialect.Locking locking = PostgresDialect.Locking.waitingFor(Duration.ofMinutes(1));
        List<Mutation> put = List.of(Mutation.put(round, Payload.ofInteger(1)));
        eventually()
                .until(
                        () -> { // a group skips a head that a sweep holds
                            Version head = dialect.expireAndRead(
                                            session, "map", Selection.none(), PostgresDialect.Payloads.ALL, locking)
                                    .head();
                            dialect.commit(
                                    session,
                                    "map",
                                    Commit.of("map", new RequestId(2, head.revision()), head, List.of(), put),
                                    locking);
                            Commit commit = Commit.of("map", new RequestId(3, head.revision()), head, List.of(), put);
                            return dialect.commitGroup(
                                            session, List.of(new PostgresDialect.Put("map", commit)), locking)
                                    .containsKey("map");
                        });
    }

    /** A single node never waits for another one, so a session of the test does. */
    private static void waitInServer(Connection session, int round) throws SQLException {
        PostgresPlaces table = new PostgresDialect("public", Duration.ZERO, true, false).places();
        Duration brief = Duration.ofMillis(5);
        Selection.Range earlier = new Selection.Range("", "sum", 1, Selection.Order.DESCENDING);
        Turns.QueuedEntry entry = new Turns.QueuedEntry("map", "sum", Version.ABSENT, earlier, true, earlier);
        Version head =
                table.awaitRemovals(session, "map", entry, brief).orElseThrow().head();
        Commit release = Commit.of("map", new RequestId(4, round), head, List.of(), List.of(Mutation.delete("a")));
        table.commitToQueue(session, "map", release, PostgresDialect.Locking.waitingFor(Duration.ofMinutes(1)));
        for (int sender = 5; sender <= 6; sender++) {
            table.requestAndAwait(
                    session, "map", new Turns.Place("map", new RequestId(sender, round), List.of("awaited")), brief);
        }
    }

    private static void administer(StoreAdmin admin, String round) {
        answer(admin.listTopics(TopicFilter.ALL, null, 3));
        answer(admin.describe("map"));
        answer(admin.peek("map", Selection.keys(round, "absent"), 100));
        answer(admin.peek("map", Selection.first("", 3), 100));
        answer(admin.peek("map", Selection.last("", 1_000), 1));
        answer(admin.listFences("map", null, 3));
        answer(admin.raiseEpoch(1));
        Version head = new Version(1, 1, 1);
        List<Entry> entries = List.of(new Entry("key", Payload.ofInteger(1), head, null));
        answer(admin.load(new TopicPart(
                "loaded-" + round,
                0,
                true,
                TopicOptions.defaults(),
                head,
                List.of(),
                entries,
                List.of("absent"),
                Map.of("fence", head))));
    }

    /** A session reports its counts when it ends. The counts of a later session reveal that these reports have arrived. */
    private static long rowsRead(PostgresServer server, String database) {
        String sessions = "SELECT count(*) FROM pg_stat_activity WHERE datname = '" + database + "'";
        eventually().until(() -> "0".equals(server.query("postgres", sessions)));
        server.execute(database, "CREATE TABLE marker AS SELECT 1");
        eventually()
                .until(() ->
                        "1".equals(server.query(database, "SELECT pg_stat_get_tuples_inserted('marker'::regclass)")));
        return Long.parseLong(requireNonNull(server.query(database, """
                SELECT (SELECT sum(seq_tup_read) FROM pg_stat_user_tables) + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes)""")));
    }
}
