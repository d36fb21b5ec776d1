package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.distsync.SyncService;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.postgres.PostgresServer;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.UnaryOperator;
import org.postgresql.ds.PGSimpleDataSource;

/** Nodes on a database of their own, behind one proxy that counts their statements and connections. */
final class PostgresNodes implements AutoCloseable {

    record Node(JdbcSyncBackend backend, SyncService service) {
        boolean hasFeed(String feed) {
            return backend.info().unreachableSince() == null
                    && feed.equals(backend.info().details().get("feed"));
        }
    }

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(90);

    final CountingProxy proxy;
    final String database;
    final PGSimpleDataSource source = new PGSimpleDataSource();
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    PostgresNodes(PostgresServer server) {
        database = server.createDatabase();
        proxy = closing(CountingProxy.to(server.port(), Protocol.POSTGRES));
        source.setUrl(PostgresServer.url(proxy.port(), database));
        try (JdbcSyncBackend creator = JdbcSyncBackend.builder(server.dataSource(database))
                .withoutSweeps()
                .build()) {
            creator.connect();
        }
    }

    Node start(UnaryOperator<JdbcSyncBackend.Builder> settings) {
        JdbcSyncBackend backend =
                closing(settings.apply(JdbcSyncBackend.builder(source)).build());
        return new Node(
                backend,
                closing(SyncService.builder(backend).timeout(CALL_TIMEOUT).build()));
    }

    /** Starts a node that listens, and whose heartbeats are too rare to repair anything. */
    Node startQuiet() {
        return startListening(Duration.ofMinutes(1));
    }

    /** On a slow machine, a node may miss its probe and poll. Another node then replaces it. */
    Node startListening(Duration heartbeat) {
        Node node = start(builder -> builder.heartbeat(heartbeat).sweep(heartbeat));
        eventually().until(() -> node.backend().info().details().containsKey("feed"));
        if (node.hasFeed("notifications")) {
            return node;
        }
        node.backend().close();
        return startListening(heartbeat);
    }

    <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    @Override
    public void close() {
        resources.forEach(resource -> assertThatCode(resource::close).doesNotThrowAnyException());
    }
}
