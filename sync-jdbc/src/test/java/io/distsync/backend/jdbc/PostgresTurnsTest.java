package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.inThread;
import static io.distsync.backend.jdbc.Contention.increment;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.Contention.place;
import static io.distsync.backend.jdbc.Contention.put;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.Commit;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.net.Traffic;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests what turns cost in PostgreSQL. The clock of the store stands still, so no place expires by itself. */
@ServerTest
class PostgresTurnsTest {

    private static final int NODES = 6;
    private static final int UPDATES = 30;

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.createDatabase();
    private final JdbcFixture store = new JdbcFixture(server, database);
    private final CountingProxy proxy = CountingProxy.to(server.port(), Protocol.POSTGRES);
    private final JdbcSyncBackend node =
            store.builder(proxy.port()).withoutSweeps().build();
    private final Turns turns = node.turns().orElseThrow();

    @AfterEach
    void close() {
        node.close();
        proxy.close();
        store.close();
    }

    @Test
    @DisplayName("S40: an update without contention is one round trip")
    void uncontendedUpdateIsOneRoundTrip() {
        try (SyncService service = Contention.service(node)) {
            increment(service);
            proxy.reset();

            for (int i = 0; i < 20; i++) {
                increment(service);
            }

            assertThat(proxy.traffic().calls(".sync_commit_update")).isEqualTo(20);
            assertThat(proxy.traffic().calls(".sync_request_turn")).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "prepareThreshold=1",
                "preferQueryMode=simple",
                "stringtype=unspecified&options=-c%20default_transaction_isolation=serializable"
            })
    void commitInATurnNamesTheHeadAndTheNextPlaceInItsOwnRoundTrip(String setting) throws SQLException {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(PostgresServer.url(proxy.port(), database) + "&" + setting);
        PostgresDialect dialect = new PostgresDialect(store.schema(), Duration.ZERO, true, false);
        try (JdbcSyncBackend holder = JdbcSyncBackend.builder(source)
                        .schema(store.schema())
                        .withoutSweeps()
                        .connections(1)
                        .build();
                Connection listener = store.connect()) {
            assertThat(join(holder.turns().orElseThrow().request(place(1, "")))).isPresent();
            Place next = place(-2, "");
            assertThat(dialect.places().request(listener, "count", next).ahead())
                    .isOne();
            assertThat(dialect.places().request(listener, "count", place(3, "")).ahead())
                    .isEqualTo(2);
            dialect.listen(listener, dialect.channel());
            proxy.reset();

            Version head = join(holder.commit(put(1, 7))).head();

            assertThat(dialect.receive(listener, Duration.ofSeconds(30)))
                    .containsExactly(
                            "count " + head.epoch() + " 1 " + head.link(),
                            "!turn -2 " + next.id().sequence());
            assertThat(proxy.traffic().calls(".sync_commit")).isOne();
            assertThat(proxy.traffic().calls("pg_notify")).isZero();
        }
    }

    @Test
    void requestEndsEarlyAfterANotificationOrWithoutAListener() {
        join(turns.request(place(1, "")));
        Place next = place(2, "");
        String channel = new PostgresDialect(store.schema(), Duration.ZERO, true, false).channel();
        try (JdbcSyncBackend listening = store.builder(server.port()).build()) {
            eventually().until(() -> listening.info().details().containsKey("feed"));

            eventually()
                    .until(() -> endsEarly(
                            listening,
                            next,
                            "NOTIFY " + channel + ", '!turn x y\n!turn 2 "
                                    + next.id().sequence() + "'"));
            eventually().until(() -> endsEarly(node, place(3, ""), "DELETE FROM sync_place WHERE sender > 1"));
        }
    }

    private boolean endsEarly(JdbcSyncBackend backend, Place place, String meanwhile) {
        long start = System.nanoTime();
        CompletionStage<?> request = backend.turns().orElseThrow().request(place);
        store.execute(meanwhile);
        join(request);
        return System.nanoTime() - start < Turns.MAX_WAIT.toNanos();
    }

    @Test
    void failedAnnouncementDoesNotReportItsCommitAsNotApplied() {
        join(turns.request(place(1, "")));
        store.execute("DROP FUNCTION sync_announce_turns");
        Commit commit = put(1, 7);

        assertThatThrownBy(() -> join(node.commit(commit))).hasCauseInstanceOf(OutcomeUnknownException.class);

        assertThat(store.holds("max(revision) = 1 FROM sync_topic")).isTrue();
        assertThat(join(node.commit(commit)).head().revision()).isOne();
    }

    @Test
    void lockedTopicDelaysNoRequestAndTheCommitIsNotApplied() throws SQLException {
        join(node.commit(put(1, 7)));
        store.execute("UPDATE sync_entry SET deadline = 1, ttl = 1, renewable = false WHERE topic = 'count'");
        try (Connection transaction = store.connect()) {
            transaction.setAutoCommit(false);
            node.join(transaction).lock(List.of("count"));

            assertThat(join(turns.request(place(1, "")))).isPresent();
            assertThat(join(turns.request(place(2, "")))).isEmpty();
            assertThatThrownBy(() -> join(node.commit(put(1, 8)))).hasCauseInstanceOf(NotAppliedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {700, -60_000})
    void placeEndsWithItsLifetimeOrWhenTheClockJumpsBack(int millis) {
        join(turns.request(place(1, "")));

        store.execute("UPDATE clock SET now = now + " + millis);

        assertThat(join(turns.request(place(2, "")))).isPresent();
    }

    @Test
    void requestsRemoveTheAbandonedPlacesOfOtherTopics() {
        store.execute("SELECT sync_request_turn('other', 1, 1, '{a}', 0)");

        join(turns.request(place(1, "")));

        assertThat(store.holds("array_agg(topic) = '{count}' FROM sync_place")).isTrue();
    }

    /** Within one transaction, as behind an old snapshot, the server can remove no ended place. */
    @Test
    void endedPlacesAreNotScanned() {
        String round = """
                DO $$ BEGIN FOR i IN 1 .. 1000 LOOP
                    UPDATE clock SET now = now + 100;
                    PERFORM sync_request_turn('count', 1, i, '{a}', 700);
                    PERFORM sync_use_turn('count', 1, '{a}', true);
                END LOOP; END $$""";
        store.execute("BEGIN; " + round);
        assertThat(store.holds("pg_stat_get_xact_tuples_returned('sync_place_deadline'::regclass)"
                        + " + pg_stat_get_xact_tuples_returned('sync_place'::regclass) BETWEEN 1000 AND 50 * 1000"))
                .isTrue();
        store.execute("COMMIT");
        assertThat(store.holds("NOT EXISTS (TABLE sync_place)")).isTrue();
    }

    @Test
    void contendedUpdateNeedsOneCommitAndTwoRequests() {
        assertThat(extraRequests(proxy)).isLessThanOrEqualTo(2 * NODES * UPDATES);
    }

    @Test
    @FullBuildTest
    void nodesTakeTurnsBehindPgBouncer() {
        try (PgBouncer bouncer = PgBouncer.start(server);
                CountingProxy pooled = CountingProxy.to(bouncer.port(), Protocol.POSTGRES)) {
            assertThat(extraRequests(pooled)).isLessThan(15 * NODES * UPDATES);
        }
    }

    /** Lets several nodes update the state without a pause, and checks that few commits conflict. Returns the requests beyond the renewals. */
    private long extraRequests(CountingProxy through) {
        List<JdbcSyncBackend> backends = Stream.generate(() -> store.builder(through.port())
                        .sweep(Duration.ofSeconds(1))
                        .build())
                .limit(NODES)
                .toList();
        List<SyncService> services = backends.stream().map(Contention::service).toList();
        try {
            services.forEach(Contention::increment);
            eventually()
                    .until(() -> backends.stream()
                            .allMatch(backend -> backend.info().details().containsKey("feed")));
            through.delay(Duration.ofMillis(1));
            through.reset();
            long start = System.nanoTime();
            services.stream()
                    .map(service -> inThread(() -> Stream.generate(() -> increment(service))
                            .limit(UPDATES)
                            .toList()))
                    .toList()
                    .forEach(Contention::join);
            Traffic traffic = through.traffic();

            assertThat(increment(services.get(0))).isEqualTo(NODES * (UPDATES + 1) + 1);
            assertThat(traffic.calls(".sync_commit")).isBetween(1L * NODES * UPDATES, 3L * NODES * UPDATES / 2);
            return traffic.calls(".sync_request_turn")
                    - NODES * Duration.ofNanos(System.nanoTime() - start).dividedBy(Turns.MAX_WAIT);
        } finally {
            services.forEach(SyncService::close);
            backends.forEach(JdbcSyncBackend::close);
        }
    }
}
