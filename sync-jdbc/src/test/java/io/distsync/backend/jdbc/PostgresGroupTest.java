package io.distsync.backend.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.backend.support.RandomCommits;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code sync_commit_group} either does the same as {@code sync_commit}, or does nothing. */
@ServerTest
class PostgresGroupTest {

    private static final PostgresServer SERVER = PostgresServer.shared();
    private static final String DATABASE = SERVER.createDatabase();

    /** A wait for a lock would fail the group after this time. */
    private static final PostgresDialect.Locking LOCKING = PostgresDialect.Locking.waitingFor(Duration.ofSeconds(10));

    @AutoClose
    private final JdbcFixture store = JdbcFixture.reusing(SERVER, DATABASE);

    @AutoClose
    private final Connection connection = store.connect();

    private final PostgresDialect dialect = new PostgresDialect(store.schema(), Duration.ZERO, true, false);
    private long sequence;

    @Test
    void randomPutsHaveTheSameResultsAndRowsAsAlone() throws SQLException {
        connection.setAutoCommit(false);
        store.execute(
                "CREATE OR REPLACE FUNCTION sync_random_link() RETURNS bigint LANGUAGE sql AS 'SELECT sync_now()'");
        AtomicInteger applied = new AtomicInteger();
        RandomTrials.run(3, random -> {
            List<RandomCommits> senders = Stream.of(true, false, true)
                    .map(payloads -> new RandomCommits(random, "topic-" + ++sequence, sequence, true, payloads))
                    .toList();
            for (int step = 0; step < 25; step++) {
                store.execute("UPDATE clock SET now = now + 1");
                assertThatCode(() -> applied.addAndGet(compare(senders))).doesNotThrowAnyException();
            }
        });

        assertThat(applied).hasValueGreaterThan(30);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE sync_topic SET incarnation = 0",
                "UPDATE sync_topic SET next_epoch = epoch + 1",
                "UPDATE sync_topic SET epoch = epoch - 1, next_epoch = epoch - 1",
                "UPDATE sync_topic SET horizon = epoch + 1",
                "UPDATE sync_topic SET revision = 0",
                "UPDATE sync_topic SET revision = 5, base_revision = 2",
                "UPDATE sync_topic SET revision = 127",
                "UPDATE sync_topic SET loaded_parts = 1",
                "UPDATE sync_topic SET retained_changes = 1",
                "UPDATE sync_topic SET retained_millis = 1",
                "UPDATE sync_topic SET idle_millis = 1",
                "UPDATE sync_topic SET log_payloads = false",
                "UPDATE sync_entry SET link = link + 1",
                "UPDATE sync_log SET sequence = sequence + 1",
                "DELETE FROM sync_entry",
                "INSERT INTO sync_place SELECT topic, sync_now() + 500, 1, 9, 9, false, '{}' FROM sync_topic"
            })
    void aPutThatNeedsAFurtherRuleIsSkipped(String change) throws SQLException {
        PostgresDialect.Put put = update("odd");
        store.execute(change + " WHERE topic = 'odd'");

        assertSkipsOnly(put);
    }

    @Test
    void aPutBelowARaisedEpochIsSkipped() throws SQLException {
        PostgresDialect.Put put = update("odd");
        store.execute("UPDATE sync_topic SET next_epoch = sync_now() + 1 WHERE topic = ''");

        assertSkipsOnly(put);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN; SELECT sync_lock('{odd}', 600000)",
                "BEGIN; UPDATE sync_topic SET revision = 2 WHERE topic = 'odd'",
                "BEGIN; DELETE FROM sync_topic WHERE topic = 'odd'",
                "BEGIN; UPDATE sync_entry SET lease = 'id', ttl = 9, deadline = sync_now() + 9, renewable = true WHERE topic = 'odd';"
                        + " COMMIT AND CHAIN; SELECT FROM sync_entry WHERE topic = 'odd' FOR NO KEY UPDATE"
            })
    void aLockedTopicIsSkippedWithoutAWait(String lock) throws SQLException {
        PostgresDialect.Put put = update("odd");
        store.execute(lock);

        assertSkipsOnly(put);
    }

    @Test
    void anUncommittedFirstInsertIsSkippedWithoutAWait() throws SQLException {
        PostgresDialect.Put put = update("odd");
        store.loseTopic("odd");
        store.execute("BEGIN; SELECT sync_lock('{odd}', 600000)");

        assertSkipsOnly(put);
    }

    @Test
    void anEventStoreIsSkippedBecauseItMayHaveStagedAppends() throws SQLException {
        assertSkipsOnly(update("events:odd"));
    }

    @Test
    void groupsInOppositeOrdersDoNotWaitForEachOther() throws SQLException {
        PostgresDialect.Put a = update("a");
        PostgresDialect.Put b = update("b");
        PostgresDialect.Put c = update("c");
        try (Connection other = store.connect()) {
            other.setAutoCommit(false);

            assertThat(dialect.commitGroup(other, List.of(a, b), LOCKING)).containsOnlyKeys("a", "b");
            assertThat(dialect.commitGroup(connection, List.of(c, b, a), LOCKING))
                    .containsOnlyKeys("c");
        }
    }

    @Test
    void aGroupWaitsForTheDiskAlsoIfItsSessionWouldNot() throws SQLException {
        PostgresDialect.Put put = update("a");
        query("SELECT set_config('synchronous_commit', 'off', false)");
        connection.setAutoCommit(false);

        assertThat(dialect.commitGroup(connection, List.of(put), LOCKING)).containsOnlyKeys("a");
        assertThat(query("SHOW synchronous_commit")).isEqualTo("on");
    }

    /** Sends a put of each sender in a group, rolls back, and sends them alone. Returns how many the group has applied. */
    private int compare(List<RandomCommits> senders) throws SQLException {
        List<Commit> commits = senders.stream().map(RandomCommits::put).toList();
        List<PostgresDialect.Put> puts = commits.stream()
                .filter(CommitGroups::admits)
                .map(commit -> new PostgresDialect.Put(commit.topic(), commit))
                .toList();
        Map<String, CommitResult> results = dialect.commitGroup(connection, puts, LOCKING);
        String stored = rows(results.keySet());
        connection.rollback();
        for (int i = 0; i < commits.size(); i++) {
            Commit commit = commits.get(i);
            CommitResult alone = dialect.commit(connection, commit.topic(), commit, LOCKING);
            assertThat(results.getOrDefault(commit.topic(), alone)).isEqualTo(alone);
            senders.get(i).learn(alone);
        }
        connection.commit();
        assertThat(stored).isEqualTo(rows(results.keySet()));
        return results.size();
    }

    private void assertSkipsOnly(PostgresDialect.Put put) throws SQLException {
        List<PostgresDialect.Put> group = List.of(update("a"), put, update("z"));
        String before = rows(Set.of(put.topic()));

        assertThat(dialect.commitGroup(connection, group, LOCKING)).containsOnlyKeys("a", "z");
        assertThat(rows(Set.of(put.topic()))).isEqualTo(before);
    }

    /** Creates a topic with one entry, and returns an update of that entry. */
    private PostgresDialect.Put update(String topic) throws SQLException {
        List<Mutation> put = List.of(Mutation.put("key", Payload.ofInteger(1)));
        Commit first = Commit.of(topic, new RequestId(1, ++sequence), Version.ABSENT, List.of(), put);
        Version head = dialect.commit(connection, topic, first, LOCKING).head();
        return new PostgresDialect.Put(
                topic,
                Commit.of(topic, new RequestId(1, ++sequence), head, List.of(Check.versionIs("key", head)), put));
    }

    private String rows(Set<String> topics) throws SQLException {
        return query("""
                SELECT coalesce(string_agg(t, ' ' ORDER BY t), '') FROM (SELECT topic, t::text FROM sync_topic t
                    UNION ALL SELECT topic, e::text FROM sync_entry e UNION ALL SELECT topic, l::text FROM sync_log l) stored
                WHERE topic = ANY ('{%s}')""".formatted(String.join(",", topics)));
    }

    private String query(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return PostgresDialect.only(statement.executeQuery(sql)).getString(1);
        }
    }
}
