package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.inThread;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.Contention.place;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.backend.Turns;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.backend.jdbc.internal.postgres.PostgresPlaces;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the functions of {@code waits.sql} on a queue with a capacity and three entries. Their time limit outlasts a test. */
@ServerTest
class PostgresWaitFunctionsTest {

    private static final Duration ENDLESS = BOUND.multipliedBy(2);
    private static final String SESSIONS = " FROM pg_stat_activity WHERE datname = current_database()";

    private final PostgresServer server = PostgresServer.shared();
    private final JdbcFixture store = new JdbcFixture(server, server.createDatabase());
    private final Connection writer = store.connect();
    private final PostgresPlaces table = new PostgresDialect(store.schema(), Duration.ZERO, true, false).places();

    private Version head = Version.ABSENT;

    @BeforeEach
    void fillQueue() throws SQLException {
        for (String key : List.of("q", "q/1", "q/2", "q/3")) {
            commit(Mutation.put(key, Payload.ofInteger(1)));
        }
    }

    @AfterEach
    void close() throws SQLException {
        writer.close();
        store.execute("SELECT pg_terminate_backend(pid)" + SESSIONS + " AND pid <> pg_backend_pid()");
        store.close();
    }

    @Test
    void onlyTheFirstWaiterPollsAndNoReleaseNeedsANotice() throws SQLException {
        var second = await("q/2", 1, true, "PgSleep");
        var third = await("q/3", 1, true, "advisory");

        writer.setAutoCommit(false); // a poll that holds the release lock at this moment would cause a notice
        writer.createStatement().execute("SELECT pg_advisory_xact_lock(sync_wait_key('queue', ''))");
        assertThat(commit(Mutation.delete("q/1"))).isEmpty();
        writer.setAutoCommit(true);
        assertThat(join(second)).containsExactly("q/2", "q");
        awaitSession("PgSleep");
        commit(Mutation.delete("q/2"));
        assertThat(join(third)).containsExactly("q/3", "q");
        assertThat(commit(Mutation.delete("q/3"))).isEmpty();
    }

    @Test
    void releaseNeedsANoticeUnlessTheNextEntryWaitsExclusively() throws SQLException {
        var third = await("q/3", 1, false, "PgSleep");

        assertThat(commit(Mutation.delete("q/1"))).containsExactly("q/1");
        assertThat(commit(Mutation.delete("q/2"))).containsExactly("q/2");
        assertThat(join(third)).containsExactly("q/3", "q");
    }

    @Test
    void waitEndsWhenAnyOfSeveralBlockersLeaves() throws SQLException {
        var third = await("q/3", 2, false, "PgSleep");

        commit(Mutation.delete("q/1"));

        assertThat(join(third)).containsExactly("q/3", "q/2", "q");
    }

    @Test
    void newCapacityEndsAllWaits() throws SQLException {
        var waits = List.of(await("q/2", 1, false, "PgSleep"), await("q/3", 1, false, "advisory"));

        commit(Mutation.put("q", Payload.ofInteger(3)));

        assertThat(waits).allSatisfy(wait -> assertThat(join(wait)).contains("q/1"));
    }

    @Test
    void waitEndsWithItsEntryAndTheNextWaiterTakesOver() throws SQLException {
        var second = await("q/2", 1, true, "PgSleep");
        var third = await("q/3", 1, true, "advisory");

        commit(Mutation.delete("q/2"));
        assertThat(join(second)).containsExactly("q/1", "q");
        commit(Mutation.delete("q/1"));

        assertThat(join(third)).containsExactly("q/3", "q");
    }

    /** Otherwise, the node would subscribe to a release that has already decided against its notice. */
    @Test
    void waitThatTimesOutReadsAfterARunningRelease() throws SQLException {
        store.execute(
                "CREATE OR REPLACE FUNCTION sync_millis_left(p_wait integer) RETURNS bigint LANGUAGE sql AS 'SELECT 0'");
        writer.setAutoCommit(false);
        commit(Mutation.delete("q/1"));

        var second = await("q/2", 1, true, "advisory");
        writer.commit();

        assertThat(join(second)).containsExactly("q/2", "q");
    }

    @Test
    void placeOfADeadNodeBlocksAWaitOnlyForItsLifetime() throws SQLException {
        table.request(writer, "count", place(1, ""));
        store.execute("UPDATE clock SET now = now + 1");
        var next = start("PgSleep", connection -> table.requestAndAwait(connection, "count", place(2, ""), ENDLESS));
        assertThat(table.requestAndAwait(writer, "count", place(3, "other key"), ENDLESS)
                        .entries())
                .isPresent();

        store.execute("UPDATE clock SET now = now - 1 + " + Turns.PLACE_LIFETIME.toMillis());

        assertThat(join(next).entries()).isPresent();
    }

    /** Returns the keys that need a notice. */
    private Set<String> commit(Mutation mutation) throws SQLException {
        Commit commit = Commit.of("queue", new RequestId(1, head.revision() + 1), head, List.of(), List.of(mutation));
        PostgresPlaces.Reply reply =
                table.commitToQueue(writer, "queue", commit, PostgresDialect.Locking.waitingFor(BOUND));
        head = reply.result().head();
        return reply.contended();
    }

    private CompletableFuture<List<String>> await(String key, int blocking, boolean exclusive, String event) {
        Turns.QueuedEntry entry = new Turns.QueuedEntry(
                "queue",
                key,
                head,
                new Range("q/", key, blocking, Order.DESCENDING),
                exclusive,
                new Range("q", key + '\0', 10, Order.DESCENDING));
        return start(event, connection -> table.awaitRemovals(connection, "queue", entry, ENDLESS))
                .thenApply(page ->
                        page.orElseThrow().entries().stream().map(Entry::key).toList());
    }

    private interface Wait<R> {
        R run(Connection connection) throws SQLException;
    }

    /** Starts a call, and returns when the server reports the wait event. */
    private <R> CompletableFuture<R> start(String event, Wait<R> wait) {
        CompletableFuture<R> reply = inThread(() -> {
            try (Connection connection = store.connect()) {
                return wait.run(connection);
            }
        });
        awaitSession(event);
        return reply;
    }

    private void awaitSession(String event) {
        eventually().until(() -> store.holds("count(*) = 1" + SESSIONS + " AND wait_event = '" + event + "'"));
    }
}
