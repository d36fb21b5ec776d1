package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.faults.PostgresStore;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.TransactionParticipant;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Stages appends beside a node of a published release. This build never moves them, as if it died after each commit. */
@ServerTest
class PostgresStagingReleaseTest {

    /** An append waits only a millisecond for a busy stream before it retries, so a sequence records the attempt. */
    private static final String COUNT_BUSY_STREAMS = """
            CREATE SEQUENCE busy;
            ALTER FUNCTION sync_try_streams RENAME TO try_streams;
            CREATE FUNCTION sync_try_streams(text, bytea[]) RETURNS boolean LANGUAGE sql
                AS $$ SELECT CASE WHEN try_streams($1, $2) THEN true ELSE nextval('busy') < 0 END $$""";

    @Test
    void publishedNodeRespectsStagedEvents() throws SQLException {
        try (PostgresStore store = new PostgresStore(PostgresServer.start());
                Processes processes = new Processes();
                JdbcSyncBackend backend = JdbcSyncBackend.builder(store.server().dataSource("postgres"))
                        .withoutSweeps()
                        .transactionIdleTimeout(Duration.ofMinutes(2))
                        .build();
                SyncService service =
                        SyncService.builder(backend).timeout(BOUND).build();
                EventStore<Document> events = EventStore.open(service, "orders", EventNode.TYPES);
                Connection connection = store.server().dataSource("postgres").getConnection()) {
            backend.connect();
            connection.setAutoCommit(false);
            Node published = NodeProcess.connect(processes, Release.previous(), store.arguments());
            published.subscribe("orders");
            BiConsumer<Integer, Expected> stage = (amount, expected) -> {
                try (TransactionParticipant joined = TransactionParticipant.join(service, backend.join(connection))) {
                    joined.transaction()
                            .stageOnce(
                                    events,
                                    "a",
                                    expected,
                                    List.of(NewEvent.of("id-" + amount, Document.of("event", amount))));
                }
            };

            stage.accept(10, Expected.any());
            assertThat(published.appendEvents("orders", "b", 0, 1)).isTrue();
            connection.commit();
            assertThat(published.streamEvents("orders", "a")).hasSize(1);
            published.appendOnce("orders", "a", "id-10", 10);

            stage.accept(20, Expected.version(1).withFence(Fence.of("holder", new FencingToken(1, 2))));
            assertThat(published.appendFenced("orders", "b", 1)).isFalse();
            store.server().execute("postgres", COUNT_BUSY_STREAMS);
            CompletableFuture<Boolean> overtaking =
                    CompletableFuture.supplyAsync(() -> published.appendEvents("orders", "a", 1, 1));
            eventually().until(() -> "t".equals(store.server().query("postgres", "SELECT is_called FROM busy")));
            connection.commit();
            assertThat(overtaking.join()).isFalse();

            stage.accept(30, Expected.version(2));
            connection.commit();
            eventually()
                    .untilAsserted(() -> assertThat(published.receivedEvents("orders"))
                            .extracting(EventCommands.Event::amount)
                            .containsExactly(1L, 10L, 20L, 30L));

            stage.accept(40, Expected.any());
            connection.commit();
            published.erase("orders", "a", 4);
            assertThat(events.read("a", 0, 10)).hasSize(3);
        }
    }
}
