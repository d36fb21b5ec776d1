package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.PostgresNodes.CALL_TIMEOUT;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.ConnectionPool;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.Watchdog;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.feed.Notice;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests the outcomes of commits that wait for the only connection of a node. */
@ServerTest
class CommitGroupsTest {

    private static final PostgresServer SERVER = PostgresServer.shared();
    private static final String DATABASE = SERVER.createDatabase();

    @AutoClose
    private final JdbcFixture store = JdbcFixture.reusing(SERVER, DATABASE);

    @AutoClose
    private final FaultProxy proxy = FaultProxy.to(SERVER.port());

    @AutoClose
    private JdbcSyncBackend node = builder("prepareThreshold=0").build();

    private long sequence;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "prepareThreshold=1",
                "preferQueryMode=simple",
                "stringtype=unspecified&options=-c%20default_transaction_isolation=serializable"
            })
    void waitingPutsShareOneTransaction(String setting) {
        restart(builder(setting).prefix("shop"));

        sendTogether(puts("a", "b", "c")).forEach(CommitGroupsTest::assertSecondChange);

        assertTransactions(1);
    }

    @Test
    @FullBuildTest
    void waitingPutsShareOneTransactionBehindPgBouncer() {
        try (PgBouncer bouncer = PgBouncer.start(SERVER, "server_round_robin = 1")) {
            proxy.retarget(bouncer.port());

            waitingPutsShareOneTransaction("prepareThreshold=5");
        }
    }

    @Test
    void aGroupHasALimitedSize() {
        String[] topics = IntStream.range(0, CommitGroups.MAX_COMMITS + 2)
                .mapToObj(i -> "t" + i)
                .toArray(String[]::new);

        sendTogether(puts(topics)).forEach(CommitGroupsTest::assertSecondChange);

        assertTransactions(2);
    }

    @Test
    void aLargePutGoesAlone() {
        List<Commit> commits = puts("a", "large", "c");
        commits.set(1, put("large", commits.get(1).known(), CommitGroups.MAX_PAYLOAD_BYTES + 1));

        sendTogether(commits).forEach(CommitGroupsTest::assertSecondChange);

        assertTransactions(2);
    }

    @Test
    void aLockedTopicFailsAloneAndAsNotApplied() {
        List<Commit> commits = puts("locked", "b", "c");
        store.execute("BEGIN; SELECT sync_lock('{locked}', 600000)");

        var replies = sendTogether(commits);

        replies.subList(1, 3).forEach(CommitGroupsTest::assertSecondChange);
        assertFails(replies.get(0), BackendUnavailableException.class);
        assertTransactions(1);
    }

    @Test
    void anErrorOfOnePutDoesNotFailTheOthers() {
        List<Commit> commits = puts("refused", "b", "c");
        store.execute("""
                CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE check_violation; END';
                CREATE TRIGGER refuse BEFORE INSERT ON sync_log FOR EACH ROW WHEN (NEW.topic = 'refused') EXECUTE FUNCTION refuse()""");

        var replies = sendTogether(commits);

        replies.subList(1, 3).forEach(CommitGroupsTest::assertSecondChange);
        assertFails(replies.get(0), RejectedException.class);
        assertTransactions(2);
    }

    @Test
    void aLostReplyMakesEachOutcomeUnknownAndRetriesApplyNothing() {
        List<Commit> commits = puts("a", "b", "c");
        proxy.loseRepliesTo(".sync_commit_group", 1);

        sendTogether(commits).forEach(reply -> assertFails(reply, OutcomeUnknownException.class));
        eventually().untilAsserted(() -> assertTransactions(1));

        sendTogether(commits).forEach(CommitGroupsTest::assertSecondChange);
        assertTransactions(1);
    }

    @Test
    void aGroupDoesNotTakeACallAfterItsDeadline() {
        withoutConnection(workers -> {
            var late =
                    workers.submit("late", Workers.Effect.NONE, System.nanoTime() - 1, (dialect, connection) -> true);
            var timely = workers.submit("timely", Workers.Effect.NONE, (dialect, connection) -> true);

            assertThat(workers.pool()
                            .withdraw(ConnectionPool.Kind.COMMON, ConnectionPool.Borrower.class, any -> true, 2))
                    .hasSize(1);
            workers.pool().shutDown();

            assertFails(late, ServiceClosedException.class);
            assertThat(timely).isNotDone();
        });
    }

    @Test
    void aSkippedCallReturnsToItsPlaceInTheQueue() {
        withoutConnection(workers -> {
            List<ConnectionPool.Borrower> calls = Stream.<ConnectionPool.Borrower>generate(
                            () -> workers.attempt("call", Workers.Effect.NONE, (dialect, connection) -> true))
                    .limit(4)
                    .toList();
            long deadline = workers.deadline();
            IntStream.of(0, 1, 3)
                    .forEach(i -> workers.pool().submit(ConnectionPool.Kind.COMMON, deadline + i, calls.get(i)));

            workers.pool().resubmit(ConnectionPool.Kind.COMMON, deadline + 2, calls.get(2));

            assertThat(workers.pool()
                            .withdraw(ConnectionPool.Kind.COMMON, ConnectionPool.Borrower.class, any -> true, 4))
                    .isEqualTo(calls);
            workers.pool().shutDown();
        });
    }

    private void withoutConnection(Consumer<Workers> test) {
        JdbcSettings settings = new JdbcSettings(
                "", store.schema(), false, 1, CALL_TIMEOUT, CALL_TIMEOUT, CALL_TIMEOUT, false, null, 1);
        Database database = new Database(PostgresServer.dataSource(proxy.port(), DATABASE), settings);
        proxy.hold();
        try (Scheduler scheduler = Scheduler.threaded("timer")) {
            ConnectionPool pool = new ConnectionPool(database, scheduler, settings);
            test.accept(new Workers(pool, new Watchdog(database, scheduler, CALL_TIMEOUT), CALL_TIMEOUT));
        } finally {
            database.close();
        }
    }

    @Test
    void thePutsOfATopicKeepTheirOrderAndAreAnnounced() throws SQLException {
        List<Commit> commits = puts("a", "b");
        List.copyOf(commits).forEach(commit -> commits.add(put(commit.topic(), commit.known(), 2)));
        PostgresDialect dialect = new PostgresDialect(store.schema(), Duration.ZERO, true, false);
        try (Connection listener = store.connect()) {
            dialect.listen(listener, dialect.channel());

            List<Version> heads = sendTogether(commits).stream()
                    .map(reply -> join(reply).head())
                    .toList();

            assertThat(heads).extracting(Version::revision).containsExactly(2L, 2L, 3L, 3L);
            assertTransactions(2);
            List<Version> announced = new ArrayList<>();
            eventually().until(() -> {
                dialect.receive(listener, Duration.ZERO)
                        .forEach(line ->
                                announced.add(requireNonNull(Notice.parse(line)).head()));
                return announced.containsAll(heads);
            });
        }
    }

    private JdbcSyncBackend.Builder builder(String setting) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(PostgresServer.url(proxy.port(), DATABASE) + "&" + setting);
        return JdbcSyncBackend.builder(source)
                .schema(store.schema())
                .withoutSweeps()
                .connections(1)
                .timeout(CALL_TIMEOUT);
    }

    private void restart(JdbcSyncBackend.Builder builder) {
        node.close();
        node = builder.build();
    }

    /** Creates the topics, and returns a second put for each. */
    private List<Commit> puts(String... topics) {
        return Stream.of(topics)
                .map(topic -> put(
                        topic, join(node.commit(put(topic, Version.ABSENT, 0))).head(), 1))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Commit put(String topic, Version known, int bytes) {
        Mutation put = Mutation.put("key", Payload.ofBytes(new byte[bytes]));
        return Commit.of(topic, new RequestId(1, ++sequence), known, List.of(), List.of(put));
    }

    /** Queues the commits behind a call that occupies the connection. */
    private List<CompletionStage<CommitResult>> sendTogether(List<Commit> commits) {
        proxy.hold();
        var unused = node.readClock();
        List<CompletionStage<CommitResult>> replies =
                commits.stream().map(node::commit).toList();
        proxy.release();
        return replies;
    }

    /** A subtransaction would count too. */
    private void assertTransactions(int expected) {
        assertThat(SERVER.query(
                        DATABASE,
                        "SELECT count(DISTINCT xmin::text) FROM " + store.schema() + ".sync_log WHERE revision > 1"))
                .isEqualTo(String.valueOf(expected));
    }

    private static void assertSecondChange(CompletionStage<CommitResult> reply) {
        assertThat(join(reply)).isInstanceOf(CommitResult.Committed.class);
        assertThat(join(reply).head().revision()).isEqualTo(2);
    }

    private static void assertFails(CompletionStage<?> reply, Class<? extends Throwable> type) {
        assertThat(reply).failsWithin(BOUND).withThrowableThat().withCauseInstanceOf(type);
    }
}
