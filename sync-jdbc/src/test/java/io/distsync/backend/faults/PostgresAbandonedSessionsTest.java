package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.LeaseOptions;
import io.distsync.MapReplica;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.cache.CacheMode;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.slf4j.LoggerFactory;

/** Runs a node on a server that accepts statements and does not finish them. */
@ServerTest
@FullBuildTest
class PostgresAbandonedSessionsTest {

    private static final String DATABASE = "postgres";
    private static final String STANDBY = "waiting for the synchronous standby";
    private static final String TABLE = "waiting for a locked table";
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    /** The limit of a node with one connection for reads and commits. */
    private static final int SMALL_LIMIT = 5;

    /** The settings that change the way in which a node recognizes its sessions. */
    enum Setup {
        POOLER_IN_TRANSACTION_MODE("transaction", ""),
        POOLER_IN_SESSION_MODE("session", ""),
        /** A session waits for the standby in a {@code COMMIT} statement. */
        POOLER_AND_REPEATABLE_READ("transaction", "default_transaction_isolation = 'repeatable read'"),
        NO_TRACKING(null, "track_activities = off"),
        /** The role may not see what the sessions of its own user do. */
        OTHER_ROLE(null, "role = shop");

        private final @Nullable String poolMode;
        private final String setting;

        Setup(@Nullable String poolMode, String setting) {
            this.poolMode = poolMode;
            this.setting = setting;
        }
    }

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distsync.backend.jdbc");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final PostgresStore store = startStore();
    private final PostgresServer server = store.server();

    @BeforeEach
    void captureLog() {
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void close() throws Exception {
        logger.detachAppender(lines);
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void whileACommitWaitsForTheStandbyANodeRefusesWritesAndKeepsReading() {
        FaultProxy proxy = closing(FaultProxy.to(server.port()));
        JdbcSyncBackend node = start(builder(proxy.port()));
        assertThat(node.commit(Writes.put("sessions", "ann", LeaseRule.set("lease", Duration.ofHours(1)))))
                .succeedsWithin(BOUND);
        requireStandby("away");

        assertRefusesWrites(8, node, proxy);

        store.execute(
                "BEGIN; SET LOCAL synchronous_commit = off; UPDATE sync_entry SET deadline = 0 WHERE topic = 'sessions'; COMMIT");
        eventually()
                .untilAsserted(() -> assertThat(lines.list)
                        .extracting(ILoggingEvent::getFormattedMessage)
                        .filteredOn(line -> line.startsWith("Expiry is delayed"))
                        .singleElement()
                        .asString()
                        .contains(STANDBY));
        assertNames(STANDBY, node);
        assertThat(server.log()).doesNotContain("canceling");
        requireStandby("");
        assertRecovers(node);
    }

    @Test
    void whileTheStandbyIsAwayANodeThatDoesNotWriteShowsNoExpiredEntryAsCurrentAndTrustsNoCache() {
        Topic<String> sessions = Topic.of("sessions", String.class);
        JdbcSyncBackend writer = start(builder(server.port()));
        SyncService reader = closing(SyncService.using(start(builder(server.port()))));
        reader.map(sessions).put("ann", "token", LeaseOptions.ttl(Duration.ofHours(1)));
        MapReplica<String> replica = reader.map(sessions).replica();
        SyncCache<String, String> cache = closing(SyncCaches.using(reader)).cache("prices", String.class);
        eventually().until(() -> replica.status().isCurrent() && cache.mode() != CacheMode.LOCAL_ONLY);
        requireStandby("away");

        assertThat(write(writer)).failsWithin(BOUND);
        eventually().until(() -> cache.mode() == CacheMode.LOCAL_ONLY);
        assertThat(reader.backend().info().details().get("problem")).contains(STANDBY);
        assertThat(replica.status().isCurrent()).isTrue();

        store.execute(
                "BEGIN; SET LOCAL synchronous_commit = off; UPDATE sync_entry SET deadline = 0 WHERE topic = 'sessions'; COMMIT");
        eventually().until(() -> !replica.status().isCurrent());

        requireStandby("");
        eventually().until(() -> replica.status().isCurrent() && replica.size() == 0);
        eventually().until(() -> cache.mode() != CacheMode.LOCAL_ONLY);
        assertThat(reader.backend().info().details()).doesNotContainKey("problem");
    }

    @Test
    void statementsThatWaitForATableCountAgainstTheLimit() throws SQLException {
        assertLockedTableIsCounted(server.port());
    }

    @Test
    void statementsThatWaitForATableCountBehindAPooler() throws SQLException {
        assertLockedTableIsCounted(closing(PgBouncer.start(server)).port());
    }

    @ParameterizedTest
    @EnumSource
    void theLimitHoldsWithOtherSettings(Setup setup) throws SQLException {
        store.execute("CREATE ROLE shop IN ROLE pg_read_all_data, pg_write_all_data; CREATE USER app IN ROLE shop");
        String user = setup.poolMode == null ? "app" : "postgres";
        if (!setup.setting.isEmpty()) {
            store.execute("ALTER USER " + user + " SET " + setup.setting);
        }
        int port = setup.poolMode == null
                ? server.port()
                : closing(PgBouncer.start(server, "pool_mode = " + setup.poolMode, "default_pool_size = 4"))
                        .port();
        FaultProxy proxy = closing(FaultProxy.to(port));
        JdbcSyncBackend node = start(builder(proxy.port(), user).connections(1));
        requireStandby("away");

        if (setup == Setup.OTHER_ROLE) {
            assertStopsAt(SMALL_LIMIT, node, proxy);
        } else {
            assertRefusesWrites(SMALL_LIMIT, node, proxy);
        }

        try (Connection application = PostgresStore.dataSource(port).getConnection()) {
            assertThat(application.isValid((int) BOUND.toSeconds())).isTrue();
        }
        assertThat(server.log()).doesNotContain("canceling");
        requireStandby("");
        assertRecovers(node);
    }

    @Test
    void theSessionsOfAFormerPrimaryDoNotCount() {
        PostgresStore next = startStore();
        FaultProxy proxy = closing(FaultProxy.to(server.port()));
        JdbcSyncBackend node = start(builder(proxy.port()).connections(1));
        requireStandby("away");
        assertRefusesWrites(SMALL_LIMIT, node, proxy);

        proxy.retarget(next.port());
        proxy.cut();

        assertRecovers(node);
        assertThat(store.sessions("wait_event = 'SyncRep'")).isPositive();
    }

    /** A proxy that holds a request keeps the socket of the server open, as a network that drops packets does. */
    @Test
    void idleSessionsBehindACutNetworkDoNotCount() {
        FaultProxy path = closing(FaultProxy.to(server.port()));
        FaultProxy proxy = closing(FaultProxy.to(path.port()));
        JdbcSyncBackend node = start(builder(proxy.port()).connections(1));

        for (int i = 0; i <= SMALL_LIMIT; i++) {
            FaultProxy cut = path;
            path = closing(FaultProxy.to(server.port()));
            proxy.retarget(path.port());
            cut.hold();
            assertThat(write(node).handle((result, failure) -> true)).succeedsWithin(BOUND);
            assertRecovers(node);
        }

        assertThat(store.sessions("state = 'idle'")).isGreaterThan(SMALL_LIMIT);
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .noneMatch(line -> line.contains("abandoned"));
    }

    private void assertLockedTableIsCounted(int port) throws SQLException {
        FaultProxy proxy = closing(FaultProxy.to(port));
        JdbcSyncBackend node = start(builder(proxy.port()).connections(1));
        try (Connection vacuum = server.dataSource(DATABASE).getConnection()) {
            vacuum.createStatement().execute("BEGIN; LOCK TABLE sync_store");

            assertStopsAt(SMALL_LIMIT, node, proxy);

            assertNames(TABLE, node);
        }
        assertRecovers(node);
    }

    /** Writes until the node refuses, and then more often than it has connections. */
    private void assertRefusesWrites(int limit, JdbcSyncBackend node, FaultProxy proxy) {
        ThrowingRunnable refusal = () -> assertThat(write(node))
                .failsWithin(BOUND)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(BackendUnavailableException.class)
                .withMessageContaining("an earlier commit of this node is still " + STANDBY);
        eventually().untilAsserted(refusal);
        assertAnswers(node);
        int accepted = proxy.accepted();
        long waiting = store.sessions("wait_event = 'SyncRep'");
        for (int i = 0; i < 2 * limit; i++) {
            eventually().untilAsserted(refusal);
            assertThat(node.read("any", Selection.none())).succeedsWithin(BOUND);
        }
        assertThat(store.sessions("wait_event = 'SyncRep'")).isEqualTo(waiting).isBetween(1L, (long) limit);
        assertThat(proxy.accepted()).isLessThan(accepted + limit);
    }

    /** Writes until the node has used its limit, and has then asked the server several times. */
    private void assertStopsAt(int limit, JdbcSyncBackend node, FaultProxy proxy) {
        String blocked = "(wait_event = 'SyncRep' OR wait_event_type = 'Lock')";
        eventually().until(() -> {
            var unused = write(node);
            int before = proxy.accepted();
            // Without a connection, each of the sessions is abandoned.
            return proxy.connections() == 0 && store.sessions(blocked) >= limit && proxy.accepted() == before;
        });
        int accepted = proxy.accepted();
        long start = System.nanoTime();
        eventually().until(() -> {
            var unused = write(node);
            return proxy.accepted() >= accepted + 4;
        });
        assertThat(store.sessions(blocked)).isEqualTo(limit);
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .as("the node pauses between its attempts")
                .isGreaterThan(TIMEOUT);
        eventually()
                .untilAsserted(() -> assertThat(write(node))
                        .failsWithin(BOUND)
                        .withThrowableThat()
                        .havingCause()
                        .isInstanceOf(BackendUnavailableException.class)
                        .withMessageContaining("its limit of " + limit + " connections"));
        eventually()
                .untilAsserted(() -> assertThat(node.info().details().get("problem"))
                        .contains("its limit of " + limit + " connections"));
        assertThat(node.info().unreachableSince()).isNotNull();
        assertThat(store.sessions(blocked)).isEqualTo(limit);
    }

    private void assertNames(String cause, JdbcSyncBackend node) {
        eventually().untilAsserted(() -> {
            assertThat(node.info().details().get("abandonedSessions")).contains(cause);
            assertThat(warnings()).singleElement().asString().contains(cause);
        });
    }

    private static void assertAnswers(JdbcSyncBackend node) {
        eventually().untilAsserted(() -> {
            assertThat(node.read("any", Selection.none())).succeedsWithin(BOUND);
            assertThat(node.info().unreachableSince()).isNull();
        });
    }

    private static void assertRecovers(JdbcSyncBackend node) {
        eventually().untilAsserted(() -> {
            assertThat(write(node)).succeedsWithin(BOUND);
            assertThat(node.info().unreachableSince()).isNull();
            assertThat(node.info().details()).containsKey("feed").doesNotContainKeys("problem", "abandonedSessions");
        });
    }

    private List<String> warnings() {
        return lines.list.stream()
                .filter(line -> line.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.startsWith("The database still runs statements"))
                .toList();
    }

    /** Writes to a new topic, so that no earlier commit holds its lock. */
    private static CompletableFuture<?> write(JdbcSyncBackend node) {
        return node.commit(Writes.put(UUID.randomUUID().toString(), "key")).toCompletableFuture();
    }

    private static JdbcSyncBackend.Builder builder(int port) {
        return builder(port, "postgres");
    }

    private static JdbcSyncBackend.Builder builder(int port, String user) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(PostgresServer.url(port, DATABASE));
        source.setUser(user);
        return JdbcSyncBackend.builder(source).timeout(TIMEOUT).heartbeat(TIMEOUT.dividedBy(2));
    }

    private JdbcSyncBackend start(JdbcSyncBackend.Builder builder) {
        JdbcSyncBackend node = closing(builder.build());
        assertRecovers(node);
        return node;
    }

    /** The first sweep writes, so it must end before a test counts the commits that wait. */
    private PostgresStore startStore() {
        PostgresStore started = closing(new PostgresStore(PostgresServer.start()));
        try (JdbcSyncBackend creator = PostgresStore.builder(started.port()).build()) {
            creator.connect();
            eventually().until(() -> started.number("SELECT sync_needs_grace()::int") == 0);
        }
        return started;
    }

    /** The checkpointer tells the sessions whether they must wait, and it reads the settings before a checkpoint. */
    private void requireStandby(String name) {
        store.execute("ALTER SYSTEM SET synchronous_standby_names = '" + name + "'");
        store.execute("SELECT pg_reload_conf()");
        eventually().until(() -> name.equals(server.query(DATABASE, "SHOW synchronous_standby_names")));
        store.execute("CHECKPOINT");
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }
}
