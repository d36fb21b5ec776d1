package io.distsync.transaction.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.jdbc.ReleasedLayouts;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.event.Expected;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Future;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the search for staged events omits the rows that have moved, and no others. */
@ServerTest
class StagedHorizonTest extends StagingTestBase {

    private final String topic = "'shop|events:" + name + "'";

    @Test
    @DisplayName("T20: the rows that a call reads do not grow behind an old snapshot and an open transaction")
    void costIsFlat() throws SQLException {
        try (Open dump = new Open("REPEATABLE READ")) {
            dump.run("SELECT pg_current_xact_id()");
            stageAndMove(10);
            long early = rowsOfAllCalls();
            stageAndMove(100);

            assertThat(rowsOfAllCalls()).isPositive().isLessThan(early + 50);
        }
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("T20: a transaction is found although later ones have moved before its commit")
    void lateCommitIsFound(String level) throws SQLException {
        try (Open late = new Open(level);
                Open idle = new Open()) {
            late.run("SAVEPOINT nested");
            late.stage("late", -1);
            idle.run("SELECT pg_current_xact_id()");
            stageAndMove(3);
            late.commitAndDie();
            idle.stage("idle", -2);
            idle.commitAndDie();
        }
        move("'events:other'");
        move("'events:other'");

        assertThat(server.query(database, "SELECT needs_sweep FROM sync_heartbeat('{}')"))
                .isEqualTo("t");
        assertThat(server.query(database, "SELECT count(*) FROM sync_staged_topics() t WHERE t = " + topic))
                .isEqualTo("1");
        assertThat(all()).containsExactly(0, 1, 2, -1, -2);
    }

    @Test
    @DisplayName("T20: restored rows are found although their transaction ids are old")
    void restoredRowsAreFound() throws SQLException {
        stageAndDie("a", 1);
        server.execute(database, "CREATE TABLE saved AS TABLE sync_staged; DELETE FROM sync_staged WHERE topic <> ''");
        move(topic);

        server.execute(database, "DELETE FROM sync_staged; INSERT INTO sync_staged TABLE saved");

        assertThat(all()).containsExactly(1);
    }

    @Test
    @DisplayName(
            "T20: the migration of layout 2 lets calls pass while it waits for a transaction, and keeps its events")
    void migrationKeepsStagedEvents() throws Exception {
        String old = server.createDatabase();
        server.execute(old, ReleasedLayouts.script(2));
        try (JdbcSyncBackend node =
                        builder(old).createSchema(false).withoutSweeps().build();
                Open open = new Open("READ COMMITTED", node, old)) {
            open.stage("a", 1);
            Future<?> migration = threads.submit(() -> server.execute(old, PostgresScript.text()));
            eventually()
                    .until(
                            () -> "t"
                                    .equals(
                                            server.query(
                                                    old,
                                                    "SELECT bool_or(wait_event_type IN ('Lock', 'Timeout')) FROM pg_stat_activity WHERE datname = current_database()")));
            open.store.append("b", Expected.absent(), booked(0));
            open.commitAndDie();
            migration.get();
            server.execute(old, "SELECT sync_move_some('events:other', 0)");

            assertThat(amounts(open.store.readAll(Version.ABSENT, 10))).containsExactly(0, 1);
        }
    }

    private void stageAndMove(int count) throws SQLException {
        try (Open open = new Open()) {
            for (int i = 0; i < count; i++) {
                open.stage("a", i);
                open.connection.commit();
                open.run("SELECT sync_move_some(" + topic + ", 0)");
                open.connection.commit();
            }
        }
    }

    private static void move(String quotedTopic) {
        server.execute(database, "SELECT sync_move_some(" + quotedTopic + ", 0)");
    }

    /** Counts the entries of indexes, which include those of dead rows. */
    private long rowsOfAllCalls() throws SQLException {
        try (Open open = new Open();
                Statement statement = open.connection.createStatement()) {
            open.tx.version(open.store, "a");
            open.run("SELECT sync_heartbeat('{}'), sync_read(" + topic + ", NULL, '\\x0069', '\\x006a', 1)");
            open.run("SAVEPOINT s; SELECT sync_lock(ARRAY[" + topic + "], 0); ROLLBACK TO s");
            open.stage("a", 0);
            open.run("SELECT sync_sweep(1, 1, 0)");
            open.tx.append(open.store, "b", Expected.any(), booked(0));
            ResultSet row = statement.executeQuery(
                    "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname LIKE 'sync_staged%'");
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }
}
