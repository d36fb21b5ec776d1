package io.distsync.transaction.jdbc;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Payload;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.event.Aggregate;
import io.distsync.event.Aggregates;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.jdbc.Bank.Balance;
import io.distsync.transaction.jdbc.Bank.Booked;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Runs each joined call on a new node, in a transaction that holds the only server connection of a pooler. */
@ServerTest
class FullPoolTest extends StagingTestBase {

    private static final Fence FENCE = Fence.of("holder", new FencingToken(1, 1));

    @AutoClose
    private final PgBouncer bouncer = PgBouncer.start(server, "default_pool_size = 1");

    private final JdbcSyncBackend node = pooled().build();
    private SyncService service;
    private EventStore<Booked> store;
    private Aggregates<Balance, Integer, Booked> accounts;
    private Connection connection;

    @BeforeEach
    void connect() throws SQLException {
        node.connect();
        service = SyncService.builder(node).timeout(CALL_TIMEOUT).build();
        store = Bank.open(service, name);
        accounts = store.aggregates(Bank.ACCOUNT);
        connection = bouncer.dataSource(database).getConnection();
        connection.unwrap(PGConnection.class).setPrepareThreshold(0);
        connection.setAutoCommit(false);
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
        store.close();
        service.close();
        node.close();
    }

    @Test
    @DisplayName("T19: load, version and stage need no second connection, even before earlier events have moved")
    void loadsAndStages() throws SQLException {
        events.append("account", Expected.absent(), booked(1));
        stageAndDie("account", 2);

        commit(tx -> {
            assertThat(tx.load(accounts, "account")).isEqualTo(new Aggregate<>(new Balance(3), 2, Version.ABSENT));
            assertThat(tx.version(store, "account")).isEqualTo(2);
            tx.stage(store, "account", Expected.version(2), booked(3));
            tx.stageOnce(store, "account", Expected.any(), List.of(NewEvent.of("id", new Booked(4))));
            events.append("unlocked", Expected.absent(), booked(0));
        });

        assertThat(all()).containsExactly(1, 2, 0, 3, 4);
    }

    @Test
    @DisplayName("T19: stage needs no second connection after a failure")
    void stagesAfterFailure() throws SQLException {
        try (Open other = new Open()) {
            other.stage("a", 0);
            run("SET LOCAL lock_timeout = 1");
            assertThatThrownBy(() -> commit(tx -> tx.stage(store, "a", Expected.any(), booked(0))))
                    .hasMessageContaining("holds its lock");
        }

        commit(tx -> {
            tx.stage(store, "a", Expected.absent(), booked(2));
            events.append("unlocked", Expected.absent(), booked(1));
        });

        assertThat(all()).containsExactly(1, 2);
    }

    @Test
    @DisplayName("T19: stage needs no second connection for the member of a cohort")
    void stagesInCohort() throws SQLException {
        String pointers = "SELECT count(*) FROM sync_entry WHERE topic = 'shop|events:" + name
                + "' AND payload LIKE '_M%' AND key LIKE '_e_2_:_s_5%'";
        eventually().until(() -> {
            appendToManyStreams();
            return !"0".equals(server.query(database, pointers));
        });
        long version = events.version("s5");

        commit(tx -> {
            tx.stage(store, "a", Expected.absent(), booked(1));
            tx.stage(store, "s5", Expected.version(version), booked(2));
            tx.stage(store, "s5", Expected.version(version + 1), booked(3));
        });
        appendToManyStreams();

        assertThat(amounts(events.read("s5", version - 1, 10))).containsExactly(0, 2, 3, 0);
        assertThat(all()).containsSequence(1, 2, 3);
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("T19: states, maps, fences, evictions and locking appends need no second connection")
    void otherCallsSucceed(String level) throws SQLException {
        Topic<Integer> count = Topic.of(name, Integer.class);
        stageAndDie("account", 1);
        run("SET TRANSACTION ISOLATION LEVEL " + level);

        commit(tx -> {
            var unused = node.putLater(connection, "evictions", List.of(Payload.ofInteger(1)));
            tx.fence(FENCE);
            tx.fence(count, FENCE);
            tx.lock(count);
            tx.send(count, 1);
            tx.update(count, n -> n + 1);
            tx.map(count).put("key", tx.get(count).orElseThrow().value());
            tx.delete(count);
            assertThat(tx.load(accounts, "account").version()).isOne();
            tx.append(store, "account", Expected.version(1).withFence(FENCE), booked(2));
            tx.appendOnce(store, "account", Expected.any(), List.of(NewEvent.of("id", new Booked(3))));
            tx.handle(accounts, "account", 4);
            tx.handle(accounts, "account", "command", 5);
            assertThat(tx.read(store, "account", 0, 10)).hasSize(5);
            assertThat(tx.readBackwards(store, "account", 3, 10)).hasSize(2);
        });

        assertThat(all()).containsExactly(1, 2, 3, 4, 5);
        assertThat(sync.map(count).get("key").orElseThrow().value()).isEqualTo(2);
    }

    @Test
    @DisplayName("T19: the finish of a run needs no second connection")
    void finishes() {
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        try (SyncJobs jobs = SyncJobs.builder(service).namespace(name).build()) {
            JobOptions options = JobOptions.defaults().withLease(Duration.ofHours(1));
            jobs.schedule("job", JobSchedule.fixedRate(Duration.ofDays(1_000)), options, run -> {
                commit(tx -> tx.finish(run));
                finished.complete(true);
            });

            assertThat(finished).succeedsWithin(BOUND);
        }
    }

    @Test
    @DisplayName("T19: a staged append names the pool if it must raise its fence, and succeeds afterwards")
    void raisingFails() throws SQLException {
        Expected fenced = Expected.any().withFence(FENCE);
        assertNamesPool(() -> commit(tx -> tx.stage(store, "a", fenced, booked(0))));
        events.append("a", fenced, booked(1));

        commit(tx -> tx.stage(store, "a", fenced, booked(2)));

        assertThat(all()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"REPEATABLE READ", "SERIALIZABLE"})
    @DisplayName("T19: a staged append names the pool above READ COMMITTED")
    void frozenStageFails(String level) throws SQLException {
        run("SET TRANSACTION ISOLATION LEVEL " + level);

        assertNamesPool(() -> commit(tx -> tx.stage(store, "a", Expected.any(), booked(1))));
        assertThat(all()).isEmpty();
    }

    @Test
    @DisplayName("T19: a read names the pool if its events have no positions yet")
    void readOfUnmovedEventsFails() throws SQLException {
        stageAndDie("a", 1);

        commit(tx -> {
            assertNamesPool(() -> tx.read(store, "a", 0, 10));
            assertNamesPool(() -> tx.readBackwards(store, "a", Long.MAX_VALUE, 10));
        });
    }

    @Test
    @DisplayName("T19: a node that has never connected names the pool")
    void firstConnectionFails() throws SQLException {
        run("SELECT 1");
        try (JdbcSyncBackend unconnected =
                pooled().timeout(Duration.ofMillis(100)).build()) {
            assertNamesPool(() -> unconnected.join(connection));
            connection.rollback();
        }
    }

    private JdbcSyncBackend.Builder pooled() {
        return JdbcSyncBackend.builder(bouncer.dataSource(database))
                .prefix("shop")
                .timeout(CALL_TIMEOUT)
                .transactionIdleTimeout(CALL_TIMEOUT)
                .withoutSweeps();
    }

    private void appendToManyStreams() {
        IntStream.range(0, 12)
                .mapToObj(i -> events.appendAsync("s" + i, Expected.any(), booked(0)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void commit(Consumer<SyncTransaction> work) throws SQLException {
        run("SELECT 1");
        JdbcTransactions.of(service, node).execute(connection, tx -> {
            work.accept(tx);
            return true;
        });
    }

    private void run(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static void assertNamesPool(ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining("the pooler")
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        e -> assertThat(e.isTransient()).isTrue());
    }
}
