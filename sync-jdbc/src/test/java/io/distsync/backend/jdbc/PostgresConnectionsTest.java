package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.PostgresNodes.CALL_TIMEOUT;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.atLeast;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.PostgresNodes.Node;
import io.distsync.election.LeadershipListener;
import io.distsync.election.SyncElections;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.ShardListener;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the connections of nodes on a server with the default limit. */
@ServerTest
@FullBuildTest
class PostgresConnectionsTest {

    private static final Topic<String> STATE = Topic.of("state", String.class);
    private static final List<Lease> LEASES = List.of(new Lease("state", "key", "id"));

    @AutoClose
    private static PostgresServer server;

    @AutoClose
    private PostgresNodes nodes;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.builder().setting("max_connections", "100").start();
    }

    @BeforeEach
    void createDatabase() {
        nodes = new PostgresNodes(server);
    }

    @Test
    void aNodeGrowsForABurstAndReturnsToTwoConnections() {
        Node node = nodes.start(builder -> builder);
        SyncService service = node.service();
        service.sync(STATE);
        assertThat(nodes.closing(SyncLocks.using(service)).tryLock("held", BOUND))
                .isPresent();
        nodes.closing(SyncElections.using(service)).join("election", mock(LeadershipListener.class));
        nodes.closing(SyncShards.using(service)).join("group", 4, mock(ShardListener.class));

        eventually().until(() -> {
            burst(node).join();
            return nodes.proxy.connections() >= 5;
        });

        eventually().until(() -> {
            node.backend().keepAlive(LEASES).toCompletableFuture().join();
            return nodes.proxy.connections() == 2;
        });
    }

    @Test
    void thirtyNodesStartBurstAndReconnectWithoutFillingTheServer() {
        List<Node> fleet =
                Stream.generate(() -> nodes.start(builder -> builder)).limit(30).toList();
        for (int round = 0; round < 4; round++) {
            if (round == 2) {
                server.restart();
            }
            fleet.stream().map(PostgresConnectionsTest::burst).toList().forEach(CompletableFuture::join);
        }

        eventually().until(() -> nodes.proxy.connections() == 60);
        assertThat(server.log()).doesNotContain("too many clients");
    }

    @Test
    void anExplicitMaximumAppliesAlsoWithLittleRoom() {
        limitConnections(8);
        Node node = nodes.start(builder -> builder.connections(6));

        eventually().until(() -> {
            burst(node).join();
            return nodes.proxy.connections() >= 7;
        });
    }

    @Test
    void aNodeWithOneConnectionFailsNoCallAndFollowsChanges() {
        String user = limitConnections(1);
        Node node = nodes.start(builder -> builder.connections(4).timeout(CALL_TIMEOUT));
        DistributedSync<String> view = node.service().sync(STATE);
        eventually().until(() -> node.hasFeed("polling"));
        nodes.proxy.delay(Duration.ofMillis(1));

        reads(node, 200).forEach(CompletableFuture::join);
        assertThat(node.backend().keepAlive(LEASES)).succeedsWithin(BOUND);
        JdbcSyncBackend other = nodes.closing(
                JdbcSyncBackend.builder(server.dataSource(nodes.database)).build());
        nodes.closing(SyncService.using(other)).send(STATE, "changed");
        eventually().ignoreExceptions().until(() -> "changed".equals(view.get()));

        server.execute(nodes.database, "ALTER USER " + user + " CONNECTION LIMIT 2");
        String sessions = "SELECT count(*) FROM pg_stat_activity WHERE usename = '" + user + "'";
        eventually().until(() -> "2".equals(server.query(nodes.database, sessions)));
    }

    @Test
    void oneConnectionServesRenewalsAndOtherTopicsBesideALockedTopicAndABacklog() throws SQLException {
        limitConnections(1);
        Node node = nodes.start(builder -> builder.withoutSweeps().timeout(CALL_TIMEOUT));
        Connection application = nodes.closing(server.dataSource(nodes.database).getConnection());
        application.setAutoCommit(false);
        node.backend().join(application).lock(List.of(STATE.name()));
        application.createStatement().execute("SET idle_in_transaction_session_timeout = 0");
        var waiting = node.service().sendAsync(STATE, "waiting");
        burst(node).join();

        nodes.proxy.delay(Duration.ofMillis(50));
        List<CompletableFuture<Page>> backlog = reads(node, 500);
        assertThat(node.backend().keepAlive(LEASES)).succeedsWithin(BOUND);

        assertThat(backlog).filteredOn(CompletableFuture::isDone).hasSizeLessThan(250);
        assertThat(waiting).isNotDone();
        nodes.proxy.delay(Duration.ZERO);
        application.commit();
        assertThat(waiting).succeedsWithin(BOUND);
    }

    @Test
    void aRenewalDoesNotWaitForAStatementThatOccupiesTheOnlyConnection() throws SQLException {
        Node node = nodes.start(builder -> builder.withoutSweeps().timeout(CALL_TIMEOUT));
        Version head = node.service().map(STATE).put("key", "value").version();
        server.execute(
                nodes.database,
                "ALTER FUNCTION sync_history SET lock_timeout = 0;"
                        + "CREATE OR REPLACE FUNCTION sync_require_complete() RETURNS boolean LANGUAGE sql AS 'SELECT true'");
        nodes.closing(server.dataSource(nodes.database).getConnection())
                .createStatement()
                .execute("BEGIN; LOCK TABLE sync_log");
        var stuck = node.backend().history(STATE.name(), head, 1);
        eventually().until(() -> nodes.proxy.traffic().calls("sync_history(") == 1);

        assertThat(node.backend().keepAlive(LEASES)).succeedsWithin(BOUND);
        assertThat(stuck).isNotDone();
    }

    @Test
    void aConnectionAttemptThatHangsDoesNotStopTheNode() throws SQLException {
        CompletableFuture<Connection> hanging = new CompletableFuture<>();
        nodes.closing(() -> hanging.cancel(false));
        DataSource source = mock(DataSource.class);
        Connection first = nodes.source.getConnection();
        when(source.getConnection())
                .thenReturn(first)
                .thenAnswer(call -> hanging.join())
                .thenAnswer(call -> nodes.source.getConnection());
        JdbcSyncBackend backend = nodes.closing(JdbcSyncBackend.builder(source)
                .withoutSweeps()
                .timeout(Duration.ofSeconds(2))
                .build());
        backend.connect();

        first.close();

        assertThat(nodes.closing(SyncService.builder(backend)
                                .timeout(CALL_TIMEOUT)
                                .build())
                        .fetchLatest(STATE))
                .isEmpty();
        verify(source, atLeast(3)).getConnection();
    }

    private String limitConnections(int limit) {
        String user = "user_" + nodes.database;
        server.execute(
                nodes.database,
                "CREATE USER " + user + " CONNECTION LIMIT " + limit + "; GRANT ALL ON ALL TABLES IN SCHEMA public TO "
                        + user);
        nodes.source.setUser(user);
        return user;
    }

    private static List<CompletableFuture<Page>> reads(Node node, int count) {
        return Stream.generate(
                        () -> node.backend().read("any", Selection.none()).toCompletableFuture())
                .limit(count)
                .toList();
    }

    private static CompletableFuture<Void> burst(Node node) {
        return CompletableFuture.allOf(IntStream.range(0, 30)
                .mapToObj(i ->
                        node.service().sendAsync(Topic.of("burst-" + node.hashCode() + "-" + i, String.class), "value"))
                .toArray(CompletableFuture<?>[]::new));
    }
}
