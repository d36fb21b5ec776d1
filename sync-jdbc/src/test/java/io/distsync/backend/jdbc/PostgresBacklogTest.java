package io.distsync.backend.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that much pending maintenance never becomes one long statement. The tests run each step of the sweep by hand. */
@FullBuildTest
class PostgresBacklogTest {

    private static final int ENTRIES = 6_000;
    private static final Topic<String> MAP = Topic.of("map", String.class);

    private final PostgresServer server = PostgresServer.shared();
    private final JdbcFixture store = new JdbcFixture(server, "postgres");
    private final JdbcSyncBackend backend =
            store.builder(server.port()).withoutSweeps().build();
    private final SyncService service = SyncService.using(backend);

    @AfterEach
    void close() {
        service.close();
        backend.close();
        store.close();
    }

    @Test
    void aLargeIdleTopicDisappearsAtOnceAndIsDeletedInSteps() {
        SyncMap<String> map = startToDrop();

        assertThat(map.read(Selection.first("", 10)).entries()).isEmpty();
        assertThat(hasRows("sync_entry", "> 0")).isTrue();

        sweep();
        assertThat(List.of("sync_entry", "sync_log", "sync_topic")).allMatch(table -> hasRows(table, "= 0"));
    }

    @Test
    void aWriteDuringTheDeletionStartsAnEmptyTopic() {
        SyncMap<String> map = startToDrop();

        Version written = map.put("new", "value").version();
        sweep();

        assertThat(written.revision()).isOne();
        assertThat(map.read(Selection.first("", 10)).entries())
                .extracting(MapEntry::key)
                .containsExactly("new");
    }

    @Test
    void theGracePeriodAfterARestartDoesNotRewriteEveryLease() {
        SyncMap<String> map = fill(MAP, LeaseOptions.lease("receipt", Duration.ofMinutes(1)));
        store.execute("UPDATE sync_store SET incarnation = 0; UPDATE clock SET now = now + 120000");

        sweep();
        assertThat(store.holds("count(*) = 200 FROM sync_entry WHERE deadline > sync_now()"))
                .isTrue();

        store.execute("UPDATE clock SET now = now + 59999");
        sweep();
        assertThat(hasRows("sync_entry", "= " + (ENTRIES + 1))).isTrue();
        assertThat(map.get("first")).isPresent();

        store.execute("UPDATE clock SET now = now + 1");
        assertThat(map.get("first")).isEmpty();
    }

    @Test
    void aClockThatJumpsBackDoesNotProlongTheGracePeriod() {
        store.execute("UPDATE sync_store SET incarnation = 0");
        sweep();
        store.execute("UPDATE clock SET now = now - 3600000");
        SyncMap<String> map = service.map(MAP);
        map.put("key", "value", LeaseOptions.lease("holder", Duration.ofMinutes(1)));

        for (int minute = 0; minute < 2; minute++) {
            store.execute("UPDATE clock SET now = now + 60000");
            sweep();
        }

        assertThat(map.get("key")).isEmpty();
    }

    @Test
    void aSmallPageBehindManyOverdueEntriesReadsEachOfThemOnlyAFewTimes() {
        SyncMap<String> map = fill(MAP, LeaseOptions.ttl(Duration.ofMinutes(1)));
        map.put("last", "value");
        store.execute("UPDATE clock SET now = now + 60000");

        store.execute("BEGIN; SELECT sync_expire_and_read('map', NULL, '', NULL, 1, false, 1000)");
        assertThat(store.holds("pg_stat_get_xact_tuples_returned('sync_entry_pkey'::regclass) < " + 20 * ENTRIES))
                .isTrue();
        store.execute("COMMIT");

        assertThat(hasRows("sync_entry", "= 1")).isTrue();
    }

    private SyncMap<String> startToDrop() {
        SyncMap<String> map = fill(MAP.withIdleExpiry(Duration.ofMinutes(1)), LeaseOptions.none());
        for (int look = 0; look < 2; look++) {
            store.execute("UPDATE clock SET now = now + 60000");
            sweep();
        }
        return map;
    }

    /** Writes one entry and copies its row, which is faster than commits. */
    private SyncMap<String> fill(Topic<String> topic, LeaseOptions lease) {
        SyncMap<String> map = service.map(topic);
        map.put("first", "value", lease);
        store.execute("""
                INSERT INTO sync_entry (topic, key, epoch, revision, link, deadline, ttl, renewable, lease, payload)
                SELECT topic, key || int4send(n), epoch, revision, link, deadline, ttl, renewable, lease, payload
                FROM sync_entry, generate_series(1, %d) n WHERE topic = 'map'""".formatted(ENTRIES));
        return map;
    }

    private boolean hasRows(String table, String comparison) {
        return store.holds("count(*) " + comparison + " FROM " + table + " WHERE topic <> ''");
    }

    private void sweep() {
        store.execute("SELECT sync_sweep(200, 3000, 1000)");
    }
}
