package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Counts the statements of an idle node with default settings in the log of the server. */
@FullBuildTest
class PostgresIdleNodeTest {

    private static final Pattern STATEMENT = Pattern.compile("LOG: {2}(statement|execute [^:]*): ");
    private static final int STATEMENTS = 36;

    /** The pool counts as busy for up to five seconds after the setup, and the node sends up to five statements in each. */
    private static final int STATEMENTS_UNTIL_IDLE = 30;

    record Noted() {}

    /** A slow machine can only lower the rate. */
    @Test
    void anIdleNodeWithSubscriptionsSendsAtMostThreeStatementsPerSecond() {
        try (PostgresServer server =
                        PostgresServer.builder().setting("log_statement", "all").start();
                JdbcSyncBackend backend =
                        JdbcSyncBackend.builder(server.dataSource("postgres")).build();
                SyncService service = SyncService.using(backend);
                SyncElections elections = SyncElections.using(service);
                EventStore<Noted> events = EventStore.open(
                        service, "notes", EventTypes.of(Noted.class).with("noted", Noted.class));
                Projection projection =
                        events.projection("count", MemoryReadModel.of(() -> 0, (sum, event) -> sum + 1))) {
            backend.connect();
            for (int i = 0; i < 100; i++) {
                Topic<String> topic = Topic.of("state-" + i, String.class).withIdleExpiry(Duration.ofHours(1));
                service.send(topic, "value");
                service.sync(topic);
            }
            service.map(Topic.of("map", String.class)).replica();
            CompletableFuture<Object> received = new CompletableFuture<>();
            events.subscribe(Version.ABSENT, received::complete, received::completeExceptionally);
            Version position =
                    events.append("a", Expected.absent(), List.of(new Noted())).position();
            projection.start(elections).whenProcessed(position).join();
            received.join();
            eventually()
                    .until(() -> "notifications".equals(backend.info().details().get("feed")));
            awaitStatements(server, STATEMENTS_UNTIL_IDLE);

            long start = System.nanoTime();
            long counted = awaitStatements(server, STATEMENTS);
            double perSecond = counted * 1e9 / (System.nanoTime() - start);

            System.out.printf("%.2f statements per second%n", perSecond);
            assertThat(perSecond).isLessThanOrEqualTo(3);
        }
    }

    /** Returns the number of statements that the server has received during the wait. */
    private static long awaitStatements(PostgresServer server, int count) {
        long before = statements(server);
        return eventually().until(() -> statements(server) - before, seen -> seen >= count);
    }

    private static long statements(PostgresServer server) {
        return STATEMENT.matcher(server.log()).results().count();
    }
}
