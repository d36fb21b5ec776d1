package io.distsync.transaction.jdbc;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.jdbc.ReleasedLayouts;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.SyncBackups;
import io.distsync.event.Aggregate;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.TransactionParticipant;
import io.distsync.transaction.jdbc.Bank.Booked;
import io.distsync.version.Version;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every call sees the staged events that have committed, and what their move costs. */
@ServerTest
class StagedMovesTest extends StagingTestBase {

    @Test
    @DisplayName("T18: every kind of read sees an event that has not moved yet")
    void readsSeeCommittedEvents() throws Exception {
        stageAndDie("account", 1);
        assertThat(events.streams(null, 10)).containsExactly("account");
        stageAndDie("account", 2);
        assertThat(events.version("account")).isEqualTo(2);
        stageAndDie("account", 3);
        assertThat(events.aggregates(Bank.ACCOUNT).load("account").state().amount())
                .isEqualTo(6);
        stageAndDie("account", 4);
        assertThat(events.position())
                .isEqualTo(events.read("account", 3, 1).get(0).position());
        stageAndDie("account", 5);
        try (Open open = new Open()) {
            assertThat(amounts(open.tx.read(open.store, "account", 4, 10))).containsExactly(5);
            events.append("unlocked", Expected.absent(), booked(6));
        }
    }

    @Test
    @DisplayName("T19: a load continues if its staged events move between two pages")
    void loadSurvivesMove() throws SQLException {
        try (Open open = new Open()) {
            IntStream.range(0, 150).forEach(i -> open.stage("a", 1));
            open.commitAndDie();
        }
        Decider<Integer, Integer, Booked> moving = Decider.of(0, (sum, amount) -> booked(amount), (sum, event) -> {
            if (sum == 100) {
                assertThat(all()).hasSize(150);
            }
            return sum + event.amount();
        });
        try (Open open = new Open()) {
            assertThat(open.tx.load(open.store.aggregates(moving), "a"))
                    .isEqualTo(new Aggregate<>(150, 150, events.position()));
        }
    }

    @Test
    @DisplayName("T21: several commands on one stream do not lock the event store")
    void loadOfOwnStagedEventsLocksNothing() throws SQLException {
        events.append("account", Expected.absent(), booked(1));
        try (Open open = new Open()) {
            open.stage("account", 2);
            open.run("SAVEPOINT undone");
            open.stage("account", 8);
            open.run("ROLLBACK TO undone");

            var account = open.tx.load(open.store.aggregates(Bank.ACCOUNT), "account");
            open.tx.stage(open.store, "account", Expected.version(account.version()), booked(4));

            server.execute(
                    database, "SELECT FROM sync_topic WHERE topic = 'shop|events:" + name + "' FOR UPDATE NOWAIT");
            assertThat(account.state().amount()).isEqualTo(3);
            events.append("other", Expected.absent(), booked(0));
            open.commitAndDie();
        }
        assertThat(all()).containsExactly(1, 0, 2, 4);
    }

    @Test
    @DisplayName("T19: an event that is staged during a load does not make the snapshot look outdated")
    void snapshotCheckComparesTheSameEvents() throws SQLException {
        stageAndDie("account", 1);
        events.aggregates(Bank.ACCOUNT).saveSnapshot("account");
        stageAndDie("account", 2);
        try (Open writer = new Open();
                Open open = new Open()) {
            writer.stage("account", 4);
            Decider<Bank.Balance, Integer, Booked> overtaken = Decider.<Bank.Balance, Integer, Booked>of(
                            new Bank.Balance(0), (balance, amount) -> booked(amount), (balance, event) -> {
                                assertThatNoException().isThrownBy(writer.connection::commit);
                                return new Bank.Balance(balance.amount() + event.amount());
                            })
                    .withAggregateType("account", stream -> true)
                    .withSnapshots(Bank.Balance.class, "1", 3);

            assertThat(open.tx.load(open.store.aggregates(overtaken), "account").version())
                    .isEqualTo(2);
        }
    }

    @Test
    @DisplayName("V7: erasures and deletions cover staged events")
    void removalsCoverStagedEvents() throws Exception {
        stageAndDie("a", 987_654_321);
        assertThat(events.erase("a", 1)).isTrue();
        stageAndDie("b", 987_654_321);
        assertThat(events.deleteStream("b", Expected.version(1))).isTrue();
        assertThat(server.query(
                        database,
                        "SELECT count(*) FROM (SELECT payload FROM sync_entry UNION ALL SELECT payload FROM sync_staged) t"
                                + " WHERE payload LIKE '%987654321%'"))
                .isEqualTo("0");

        assertThatIllegalArgumentException().isThrownBy(() -> sync.removeTopic(events.topic()));
    }

    @Test
    @DisplayName("V7: a trim keeps the version of a deleted stream that a transaction continues")
    void trimKeepsLockedStream() throws SQLException {
        stageAndDie("a", 0);
        stageAndDie("b", 0);
        events.deleteStream("a", Expected.any());
        try (Open open = new Open()) {
            assertThat(open.stage("a", 1)).isEqualTo(2);
            assertThat(events.trim(events.position())).isEqualTo(2);
            assertThat(events.version("a")).isOne();
            open.commitAndDie();
        }
        assertThat(all()).containsExactly(1);
    }

    @Test
    @DisplayName("T18: a snapshot shows exactly the staged events before it, with their final positions")
    void snapshotShowsItsStagedEvents() throws SQLException {
        events.append("a", Expected.absent(), booked(1));
        stageAndDie("a", 2);
        try (Open frozen = new Open("REPEATABLE READ")) {
            stageAndDie("a", 3);

            assertThat(frozen.tx.read(frozen.store, "a", 0, 10)).isEqualTo(events.read("a", 0, 2));
            assertThat(amounts(frozen.tx.readBackwards(frozen.store, "a", Long.MAX_VALUE, 10)))
                    .containsExactly(2, 1);
            frozen.commit();
        }
    }

    @Test
    @DisplayName("T18: subscribers receive the events of a node that died after its commit")
    void sweepMoves() throws Exception {
        try (JdbcSyncBackend sweeping =
                builder(database).heartbeat(Duration.ofMillis(200)).build()) {
            sweeping.connect();
            List<Object> received = new CopyOnWriteArrayList<>();
            events.subscribe(Version.ABSENT, event -> received.add(event.data().amount()), received::add);
            events.append("a", Expected.any(), booked(1));
            eventually().until(() -> received.size() == 1);
            stageAndDie("a", 2);

            eventually().until(() -> received.equals(List.of(1, 2)));
        }
    }

    @Test
    @DisplayName("T5: a move stores the keys, the index, the size and the options of an ordinary append")
    void storesTheSame() throws Exception {
        List<NewEvent<Booked>> many = IntStream.range(0, 100)
                .mapToObj(i -> NewEvent.of("id-" + i, new Booked(i)))
                .toList();
        try (Open open = new Open();
                EventStore<Booked> ordinary = Bank.open(sync, name + "-ordinary")) {
            open.tx.stageOnce(open.store, "a/b", Expected.any(), many);
            open.commit();
            ordinary.appendOnce("a/b", Expected.any(), many);
        }
        assertThat(all()).hasSize(100);

        String contents = """
            SELECT array_agg((key, e.revision, ttl, length(payload), CASE WHEN key NOT LIKE '_e%' THEN payload END,
                retained_changes, retained_millis, idle_millis, log_payloads, entries, leases) ORDER BY key)
            FROM sync_entry e JOIN sync_topic USING (topic) WHERE topic = 'shop|events:""" + name;
        assertThat(server.query(database, contents + "'"))
                .isNotNull()
                .isEqualTo(server.query(database, contents + "-ordinary'"));
    }

    @Test
    @DisplayName(
            "T17: while a writer from before the migration of layout 1 is open, a staged append locks the event store")
    void waitsForEarlierWriters() throws Exception {
        String old = server.createDatabase();
        server.execute(old, ReleasedLayouts.script(1));
        try (JdbcSyncBackend node = builder(old).deferConnection().build();
                Connection writer = server.dataSource(old).getConnection();
                Statement statement = writer.createStatement()) {
            statement.execute("BEGIN; SELECT sync_lock('{count}', 600000)");
            node.connect();
            assertThat(locksHead(node, old)).isTrue();

            statement.execute("COMMIT");

            eventually().until(() -> !locksHead(node, old));
        }
    }

    @Test
    @DisplayName("T18: a snapshot never mixes its events with a later erasure")
    void snapshotFailsAfterErasure() throws SQLException {
        stageAndDie("a", 1);
        try (Open frozen = new Open("REPEATABLE READ")) {
            events.erase("a", 1);

            assertThatThrownBy(() -> frozen.tx.read(frozen.store, "a", 0, 10))
                    .hasMessageContaining("could not serialize");
        }
    }

    @Test
    @DisplayName("T18: a restore refuses an event store that has only staged events")
    void loadIsRefused() throws SQLException {
        stageAndDie("a", 1);
        TopicPart part = new TopicPart(
                events.topic().name(),
                0,
                true,
                TopicOptions.defaults(),
                new Version(1, 1, 1),
                List.of(),
                List.of(),
                List.of(),
                Map.of());

        assertThat(backend.admin()
                        .orElseThrow()
                        .load(part)
                        .toCompletableFuture()
                        .join())
                .isFalse();
    }

    @Test
    @FullBuildTest
    @DisplayName("T18: a backup holds the staged events of exactly the transactions whose states it holds")
    void backupHoldsWholeTransactions(@TempDir Path directory) throws Exception {
        String own = server.createDatabase();
        Topic<Long> count = Topic.of("count", Long.class);
        List<String> streams = IntStream.range(0, 16).mapToObj(i -> "s" + i).toList();
        Map<String, Long> committed = new ConcurrentHashMap<>();
        AtomicBoolean running = new AtomicBoolean(true);
        try (JdbcSyncBackend node = builder(own).withoutSweeps().build();
                Open slow = new Open("READ COMMITTED", node, own)) {
            slow.stage("open", 1);
            List<Future<Object>> writers = streams.stream()
                    .map(stream -> threads.submit(() -> {
                        try (Connection connection = server.dataSource(own).getConnection()) {
                            connection.setAutoCommit(false);
                            while (running.get()) {
                                try (TransactionParticipant joined =
                                        TransactionParticipant.join(slow.service, node.join(connection))) {
                                    long version =
                                            joined.transaction().stage(slow.store, stream, Expected.any(), booked(1));
                                    joined.transaction().send(count.withName(stream), version);
                                    joined.beforeCommit();
                                    connection.commit();
                                    committed.put(stream, version);
                                }
                            }
                        }
                        return null;
                    }))
                    .toList();
            eventually().until(() -> committed.size() == streams.size());
            for (int i = 0; i < 3; i++) {
                Map<String, Long> before = Map.copyOf(committed);
                Path file = directory.resolve(i + ".backup");
                SyncBackups.of(node).backUp(file);
                try (LocalSyncBackend memory = LocalSyncBackend.create();
                        SyncService restored = SyncService.using(memory);
                        EventStore<Booked> store = Bank.open(restored, name)) {
                    SyncBackups.of(memory).load(file, topic -> true);
                    before.forEach((stream, version) -> assertThat(store.version(stream))
                            .isGreaterThanOrEqualTo(version)
                            .isEqualTo(restored.fetchLatest(count.withName(stream))
                                    .orElseThrow()
                                    .value()));
                    assertThat(store.version("open")).isZero();
                }
            }
            running.set(false);
            writers.forEach(writer -> assertThat(writer).succeedsWithin(BOUND));
        } finally {
            running.set(false);
        }
    }

    private boolean locksHead(JdbcSyncBackend node, String databaseName) throws SQLException {
        try (Open open = new Open("READ COMMITTED", node, databaseName)) {
            assertThat(open.stage("a", 1)).isOne();
            return number(open, "SELECT count(*) FROM sync_topic WHERE topic LIKE '%events%'") > 0;
        }
    }

    @FullBuildTest
    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    @DisplayName("T17: 10,000 appends in one transaction, and their move, need a constant number of pages each")
    void importIsLinear(int streams) throws SQLException {
        server.execute(database, "VACUUM ANALYZE");
        try (Open open = new Open()) {
            long[] pages = new long[11];
            for (int i = 0; i < 10_000; i++) {
                open.stage("s" + i % streams, i);
                if (i % 1_000 == 999) {
                    pages[i / 1_000 + 1] = pagesRead(open);
                }
            }
            assertThat(pages[10] - pages[9]).isLessThan((pages[2] - pages[1]) * 3 / 2);

            open.run("SAVEPOINT moved; SELECT sync_lock(ARRAY['shop|events:" + name + "'], 600000)");
            assertThat((pagesRead(open) - pages[10]) / 10_000).isBetween(1L, 30L);
            open.run("ROLLBACK TO moved");
            open.commit();
        }
        assertThat(all()).isEqualTo(IntStream.range(0, 10_000).boxed().toList());
    }

    private static long pagesRead(Open open) throws SQLException {
        return number(
                open, "SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class WHERE relname LIKE 'sync%'");
    }

    private static long number(Open open, String sql) throws SQLException {
        try (Statement statement = open.connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }
}
