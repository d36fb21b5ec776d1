package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Updates one state and takes one lock without a pause, while further locks renew their leases. The run has ten intervals,
 * and autovacuum wakes once in each. {@code -Dsync.test.hot.seconds=600} therefore uses PostgreSQL's default settings.
 * {@code -Dsync.test.hot.snapshot=true} holds a snapshot during intervals 3 to 5, as {@code pg_dump} would.
 */
@FullBuildTest
class PostgresHotTopicTest {

    private static final int INTERVALS = 10;
    private static final Duration INTERVAL = Duration.ofSeconds(Long.getLong("sync.test.hot.seconds", 30) / INTERVALS);
    private static final int SNAPSHOT_INTERVALS = Boolean.getBoolean("sync.test.hot.snapshot") ? 3 : 0;
    private static final String DATABASE = "postgres";
    private static final Topic<Long> STATE = Topic.of("hot", Long.class).withInitial(() -> 0L);

    /** The growth of the tables for one update and one lock if nothing is vacuumed. */
    private static final long BYTES_PER_ROUND = 1_400;

    /** The size that the tables can reach before autovacuum finds enough dead rows. */
    private static final long BYTES_BELOW_THRESHOLDS = 4 << 20;

    @Test
    @Timeout(3_600)
    void tablesLevelOff() throws SQLException {
        try (PostgresServer server = PostgresServer.builder()
                        .setting("autovacuum_naptime", INTERVAL.toSeconds() + "s")
                        .start();
                JdbcSyncBackend first = connect(server);
                JdbcSyncBackend second = connect(server);
                SyncService writer = SyncService.using(first);
                SyncService reader = SyncService.using(second);
                SyncLocks locks = SyncLocks.using(writer);
                DistributedSync<Long> view = reader.sync(STATE);
                Connection snapshot = server.dataSource(DATABASE).getConnection();
                Connection plain = server.dataSource(DATABASE).getConnection();
                PreparedStatement byHand =
                        plain.prepareStatement("UPDATE by_hand SET value = value + 1 WHERE id = 1")) {
            server.execute(
                    DATABASE,
                    "CREATE TABLE by_hand (id int PRIMARY KEY, value bigint); INSERT INTO by_hand VALUES (1, 0)");
            LockOptions renewed = LockOptions.defaults().withLease(Duration.ofSeconds(10));
            List<LockGrant> held = IntStream.range(0, 100)
                    .mapToObj(i ->
                            locks.tryLock("held-" + i, Duration.ZERO, renewed).orElseThrow())
                    .toList();

            long rounds = 0;
            long busiest = 0;
            for (int interval = 1; interval <= INTERVALS; interval++) {
                holdSnapshot(snapshot, interval >= 3 && interval < 3 + SNAPSHOT_INTERVALS);
                Latencies latencies = run(writer, locks, byHand);
                rounds += latencies.updates().size();
                busiest = Math.max(busiest, latencies.updates().size());
                System.out.printf(
                        "interval %2d: %s; KiB: topic %d, entry %d, log %d%n",
                        interval,
                        latencies,
                        bytes(server, "sync_topic") >> 10,
                        bytes(server, "sync_entry") >> 10,
                        bytes(server, "sync_log") >> 10);
                assertThat(number(server, "SELECT max(count) FROM (SELECT count(*) FROM sync_log GROUP BY topic) logs"))
                        .as("the longest log")
                        .isLessThanOrEqualTo(1_000 + 128);
            }

            assertThat(bytes(server, "sync_topic") + bytes(server, "sync_entry") + bytes(server, "sync_log"))
                    .as("the size after %d rounds", rounds)
                    .isLessThan(BYTES_BELOW_THRESHOLDS + (4 + SNAPSHOT_INTERVALS) * busiest * BYTES_PER_ROUND);
            assertThat(number(server, "SELECT count(*) FROM sync_entry WHERE topic <> ''"))
                    .isLessThanOrEqualTo(held.size() + 2);
            assertThat(held).allMatch(LockGrant::isValid);
            long updates = rounds;
            eventually().until(() -> view.get() == updates);
        }
    }

    private static JdbcSyncBackend connect(PostgresServer server) {
        JdbcSyncBackend backend =
                JdbcSyncBackend.builder(server.dataSource(DATABASE)).build();
        backend.connect();
        return backend;
    }

    private static void holdSnapshot(Connection connection, boolean wanted) throws SQLException {
        connection.setAutoCommit(!wanted);
        if (wanted) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
            }
        }
    }

    /** Alternates the three operations, so that the load of the machine affects them alike. */
    private static Latencies run(SyncService writer, SyncLocks locks, PreparedStatement byHand) throws SQLException {
        Latencies latencies = new Latencies(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (long end = System.nanoTime() + INTERVAL.toNanos(); System.nanoTime() - end < 0; ) {
            long start = System.nanoTime();
            writer.optimisticUpdate(STATE, value -> value + 1);
            long updated = System.nanoTime();
            locks.tryLock("hot", Duration.ofSeconds(10)).orElseThrow().release();
            long released = System.nanoTime();
            byHand.executeUpdate();
            latencies.byHand().add(System.nanoTime() - released);
            latencies.locks().add(released - updated);
            latencies.updates().add(updated - start);
        }
        return latencies;
    }

    private static long bytes(PostgresServer server, String table) {
        return number(server, "SELECT pg_total_relation_size('" + table + "')");
    }

    private static long number(PostgresServer server, String sql) {
        return Long.parseLong(requireNonNull(server.query(DATABASE, sql)));
    }

    private record Latencies(List<Long> updates, List<Long> locks, List<Long> byHand) {

        @Override
        public String toString() {
            return "%d rounds; median microseconds: update %d, lock and release %d, UPDATE by hand %d"
                    .formatted(updates.size(), median(updates), median(locks), median(byHand));
        }

        private static long median(List<Long> nanos) {
            return nanos.stream().sorted().toList().get(nanos.size() / 2) / 1_000;
        }
    }
}
