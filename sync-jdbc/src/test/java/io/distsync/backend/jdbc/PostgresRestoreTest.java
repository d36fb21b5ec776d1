package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores a dump one statement at a time, and calls a running node after each statement. The node must give the right
 * reply or refuse. {@code PostgresProceduresTest} restores dumps under load.
 */
@FullBuildTest
class PostgresRestoreTest {

    private static final List<String> TABLES =
            List.of("sync_entry", "sync_fence", "sync_log", "sync_staged", "sync_store", "sync_topic");
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Payload VALUE = Payload.ofInteger(1);
    private static final Version TOKEN = new Version(5, 5, 5);
    private static final Version STALE_TOKEN = new Version(4, 4, 4);

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();
    private final JdbcSyncBackend node = open(database);
    private long requests;
    private Version saved = Version.ABSENT;

    @BeforeEach
    void writeALeasedEntryAndAFence() {
        node.connect();
        saved = join(commit(
                        node,
                        "orders",
                        List.of(Check.fence("fence", TOKEN)),
                        Mutation.put("held", VALUE, LeaseRule.set("holder", TTL))))
                .head();
    }

    @AfterEach
    void closeNode() {
        node.close();
    }

    @Test
    void nodeRefusesOrIsRightAfterEachStatementOfACleanRestore() {
        String dump = server.dump(database, "--clean").replaceAll("(?m)^\\\\(un)?restrict .*", "");
        Version lost = write(node);

        boolean recreated = false;
        for (String statement : dump.split("(?m)^(?=DROP |ALTER TABLE ONLY .* DROP |-- (Data for )?Name: )", -1)) {
            if (statement.startsWith("-- Data")) {
                server.restore(database, statement);
            } else {
                server.execute(database, "SET check_function_bodies = false;\n" + statement);
            }
            assertRightOrRefused(statement);
            recreated |= statement.contains("CREATE TABLE");
            if (recreated && !hasAllPrimaryKeys()) {
                assertRefused(statement);
            }
        }

        assertContinuesAfter(lost);
    }

    /** A parallel restore loads the tables in any order. */
    @ParameterizedTest
    @FieldSource("TABLES")
    void nodeRefusesUntilTheLastTableHasItsRows(String last) {
        List<String> loads = new ArrayList<>();
        Stream.concat(TABLES.stream().filter(table -> !table.equals(last)), Stream.of(last))
                .forEach(table -> loads.add(server.dump(database, "--data-only", "--table=" + table)));
        Version lost = write(node);

        server.execute(database, "TRUNCATE " + String.join(", ", TABLES));
        for (String load : loads) {
            assertRefused(load);
            server.restore(database, load);
        }

        assertContinuesAfter(lost);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync_entry", "sync_fence", "sync_topic"})
    void storeCannotContinueWithoutAPartOfItsState(String table) {
        server.execute(database, "TRUNCATE " + table);

        assertRefused(table);
        assertThatThrownBy(() -> server.execute(database, "SELECT sync_initialize()"))
                .hasMessageContaining("only some distsync tables are empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync_log", "sync_entry, sync_fence, sync_log, sync_store, sync_topic"})
    void refusalNamesTheFunctionThatMakesEmptiedTablesUsable(String tables) {
        server.execute(database, "TRUNCATE " + tables);
        assertThatThrownBy(() -> write(node)).hasMessageContaining("call sync_initialize()");

        server.execute(database, "SELECT sync_initialize()");

        assertThat(write(node).epoch()).isGreaterThan(saved.epoch());
    }

    /** A node that kept waiting for the second table would make PostgreSQL end the restore as a deadlock. */
    @Test
    void readerGivesWayToARestoreThatLocksTheTablesInAnotherOrder() throws SQLException {
        try (Connection restore = server.dataSource(database).getConnection();
                Statement statement = restore.createStatement()) {
            restore.setAutoCommit(false);
            statement.execute("LOCK sync_entry");

            assertThatThrownBy(() -> join(node.read("orders", Selection.keys("held"))))
                    .hasMessageContaining("another transaction holds its lock");
            statement.execute("LOCK sync_topic, sync_store");
        }
    }

    /** The copy has the same files on the same server. */
    @Test
    void copyOfTheDatabaseOpensANewEpoch() {
        node.close();
        server.execute("postgres", "CREATE DATABASE " + database + "_copy TEMPLATE " + database);

        try (JdbcSyncBackend restored = open(database + "_copy")) {
            assertThat(write(restored).epoch()).isGreaterThan(saved.epoch());
        }
    }

    @Test
    void versionsGrowAndLeasesEndInTimeOnAServerWhoseClockIsBehind() {
        join(commit(node, "orders", List.of(), Mutation.put("fixed", VALUE, LeaseRule.fixed(TTL))));
        String dump = server.dump(database);
        Version lost = write(node);
        String target = server.createDatabase();
        server.restore(target, dump);
        server.execute(target, """
                CREATE OR REPLACE FUNCTION sync_now() RETURNS bigint LANGUAGE sql
                    AS $$ SELECT (date_part('epoch', clock_timestamp() - interval '1 day') * 1000)::bigint $$""");

        try (JdbcSyncBackend restored = open(target)) {
            assertThat(write(restored)).isGreaterThan(lost);
            eventually()
                    .until(
                            () -> server.query(target, "SELECT max(deadline - ttl) <= sync_now() FROM sync_entry"),
                            "t"::equals);
        }
    }

    private void assertRightOrRefused(String step) {
        reply(node.read("orders", Selection.keys("held")))
                .ifPresent(page -> assertThat(page.entries()).as(step).hasSize(1));
        reply(node.history("orders", saved, 10))
                .ifPresent(history -> assertThat(history).as(step).isInstanceOf(History.Changes.class));
        reply(node.keepAlive(List.of(new Lease("orders", "held", "holder"))))
                .ifPresent(gone -> assertThat(gone).as(step).isEmpty());
        for (Check check : List.of(Check.absent("held"), Check.fence("fence", STALE_TOKEN))) {
            reply(commit(node, "orders", List.of(check), Mutation.put("wrong", VALUE)))
                    .ifPresent(result -> assertThat(result).as(step).isInstanceOf(CommitResult.Conflict.class));
        }
    }

    private void assertRefused(String step) {
        for (String topic : List.of("orders", "new")) {
            assertThat(reply(node.read(topic, Selection.keys("held")))).as(step).isEmpty();
            assertThat(reply(node.history(topic, saved, 10))).as(step).isEmpty();
            assertThat(reply(node.keepAlive(List.of(new Lease(topic, "held", "holder")))))
                    .as(step)
                    .isEmpty();
            assertThat(reply(commit(node, topic, List.of(), Mutation.put("wrong", VALUE))))
                    .as(step)
                    .isEmpty();
        }
    }

    private void assertContinuesAfter(Version lost) {
        assertThat(join(node.read("orders", Selection.none())).head()).isEqualTo(saved);
        assertThat(write(node)).isGreaterThan(lost);
        assertThat(join(node.history("orders", lost, 10))).isInstanceOf(History.Gone.class);
        assertThat(join(node.keepAlive(List.of(new Lease("orders", "held", "holder")))))
                .isEmpty();
    }

    private boolean hasAllPrimaryKeys() {
        return TABLES.stream()
                .allMatch(table -> server.query(database, "SELECT to_regclass('" + table + "_pkey')") != null);
    }

    private Version write(JdbcSyncBackend backend) {
        return join(commit(backend, "orders", List.of(), Mutation.put("key", VALUE)))
                .head();
    }

    /** The sender knows no version, so only the store can notice a restore. */
    private CompletionStage<CommitResult> commit(
            JdbcSyncBackend backend, String topic, List<Check> checks, Mutation mutation) {
        return backend.commit(new Commit(
                topic,
                new RequestId(1, ++requests),
                Version.ABSENT,
                checks,
                List.of(mutation),
                Selection.none(),
                TopicOptions.defaults()));
    }

    private JdbcSyncBackend open(String name) {
        return JdbcSyncBackend.builder(server.dataSource(name)).build();
    }

    /** Returns the reply, or nothing if the node has refused the call. */
    private static <T> Optional<T> reply(CompletionStage<T> call) {
        try {
            return Optional.of(join(call));
        } catch (CompletionException e) {
            assertThat(e).hasCauseInstanceOf(NotAppliedException.class);
            return Optional.empty();
        }
    }

    private static <T> T join(CompletionStage<T> call) {
        return call.toCompletableFuture().join();
    }
}
