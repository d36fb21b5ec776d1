package io.distsync.backend.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests how the backend stores large values and returns large pages. */
@ServerTest
class PostgresLargeDataTest {

    private static final String LARGE = "order ".repeat(10_000);

    @AutoClose
    private final JdbcFixture store = new JdbcFixture(PostgresServer.shared(), "postgres");

    @AutoClose
    private final SyncService service = SyncService.using(store.open());

    private final SyncMap<String> map = service.map(Topic.of("t", String.class));

    @Test
    void largeValuesUseLz4IfTheServerHasIt() {
        map.put("first", LARGE);
        map.update("first", value -> value + "1");
        map.commit(commit -> commit.put("a", LARGE).put("b", LARGE));

        assertCompression(
                store.holds("'lz4' = ANY (enumvals) FROM pg_settings WHERE name = 'default_toast_compression'")
                        ? "lz4"
                        : "pglz");
    }

    @Test
    void serverThatRefusesTheMethodUsesItsDefault() {
        store.execute(
                "DO $$ BEGIN EXECUTE replace(pg_get_functiondef('sync_with_lz4'::regproc), '''lz4''', '''other'''); END $$");

        map.put("first", LARGE);

        assertCompression("pglz");
    }

    private void assertCompression(String method) {
        assertThat(store.holds("bool_and(pg_column_compression(payload) = '" + method + "') FROM sync_entry"))
                .isTrue();
        assertThat(store.holds("bool_and(pg_column_compression(payloads) = '" + method + "') FROM sync_log"))
                .isTrue();
    }

    @Test
    void pageOfSmallEntriesIsOneRowBesideTheHead() {
        map.commit(commit -> IntStream.range(0, 200).forEach(i -> commit.put("key" + i, "value")));

        assertThat(store.holds("count(*) = 2 FROM sync_read_packed('t', NULL, '', NULL, 1001)"))
                .isTrue();
    }

    @Test
    void packedPagesEqualOrdinaryPages() throws SQLException {
        PostgresDialect dialect = new PostgresDialect(store.schema(), store.secondLook(), true, false);
        Random random = new Random(1);
        List<String> starts = List.of("", "a", "b", "\u00e4", "\ud83d\ude00");
        try (Connection connection = store.connect()) {
            for (int i = 0; i < 150; i++) {
                String key = starts.get(random.nextInt(5)) + starts.get(random.nextInt(5));
                Selection.Range range = new Selection.Range(
                        starts.get(random.nextInt(5)),
                        random.nextBoolean() ? null : key,
                        1 + random.nextInt(6),
                        random.nextInt(8) == 0 ? Selection.Order.DESCENDING : Selection.Order.ASCENDING);
                store.execute("UPDATE clock SET now = now + 1000");
                connection.setAutoCommit(false);
                connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ); // hides the sweeps
                assertThat(dialect.read(connection, "t", range, PostgresDialect.Payloads.BOUNDED, true))
                        .isEqualTo(dialect.read(connection, "t", range, PostgresDialect.Payloads.ALL, true));
                connection.commit();
                switch (random.nextInt(6)) {
                    case 0 -> map.put(key, LARGE);
                    case 1, 2 -> map.put(key, "leased", LeaseOptions.lease("lease" + i, Duration.ofSeconds(9)));
                    default -> map.put(key, "value" + i);
                }
            }
        }
    }
}
