package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Call.UnknownReason;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.postgres.PostgresServer.Replication;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Runs the fault scenarios on one PostgreSQL server, and adds the faults that are specific to it. */
@ServerTest
@FullBuildTest
class PostgresFaultsTest extends StoreFaultScenarios {

    static final FaultImpact NO_LOSS = FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE);

    /** A field of each {@link Ledger}. The name of the function would not do, because the driver sends it only at first. */
    static final String COMMIT_TEXT = "writeId";

    @Override
    Store startStore() {
        return PostgresStore.launch();
    }

    @Override
    NodeBackend connect(FaultProxy proxy, Settings settings) {
        return PostgresStore.node(PostgresStore.dataSource(proxy.port()));
    }

    @Override
    String commitRequestText() {
        return COMMIT_TEXT;
    }

    @Test
    @DisplayName("an operator terminates sessions and cancels statements")
    void terminatedSessions() throws Exception {
        runScenario(Settings.DEFAULT, NO_LOSS, (run, random) -> {
            long signalled = 0;
            for (int i = 0; i < 15; i++) {
                signalled += postgres(run).signal("pg_cancel_backend", "true");
                signalled += postgres(run).signal("pg_terminate_backend", i % 3 == 0 ? "true" : "state = 'active'");
                run.awaitAcknowledged(20);
            }
            assertThat(signalled).isGreaterThanOrEqualTo(15);
        });
    }

    @Test
    @DisplayName("an operator ends the calls that wait in the server")
    void endedWaits() throws Exception {
        runScenario(Settings.DEFAULT, NO_LOSS, (run, random) -> {
            for (int i = 0; i < 10; i++) {
                String signal = i % 2 == 0 ? "pg_cancel_backend" : "pg_terminate_backend";
                eventually().until(() -> postgres(run).signal(signal, "query LIKE '%.sync_await_turn%'") > 0);
                run.awaitEachNode(10);
            }
        });
    }

    @Test
    @DisplayName("one process of the server is killed")
    void crashedSession() throws Exception {
        runScenario(Settings.DEFAULT, NO_LOSS, (run, random) -> {
            for (int i = 0; i < 3; i++) {
                postgres(run).crashSession();
                run.awaitEachNode(30);
            }
        });
    }

    @Test
    @DisplayName("the disk has no room for the tables, and then none for the write-ahead log")
    void fullDisk() throws Exception {
        Supplier<Store> small =
                () -> PostgresStore.launch(PostgresServer.builder().smallDisk());
        runScenario(small, Settings.DEFAULT, NO_LOSS, (run, random) -> {
            PostgresStore store = postgres(run);
            store.server().fillDisk();
            eventually().until(() -> store.logged("could not extend file") >= 20);
            store.server().freeDisk();
            run.awaitEachNode(30);

            store.server().fillDisk();
            eventually().ignoreExceptions().until(() -> {
                if (store.logged("PANIC") == 0) {
                    store.execute("SELECT pg_logical_emit_message(true, '', ''), pg_switch_wal()");
                }
                return store.logged("database system is shut down") > 0;
            });
            assertThat(store.server().log()).containsPattern("PANIC.*pg_wal.*No space left on device");
            store.server().freeDisk();
            eventually().ignoreExceptions().untilAsserted(store::start); // the old process may still be exiting
        });
    }

    @Test
    @DisplayName("other clients occupy all connections of the server while a node reconnects")
    void exhaustedConnections() throws Exception {
        Supplier<Store> small =
                () -> PostgresStore.launch(PostgresServer.builder().setting("max_connections", "30"));
        runScenario(small, Settings.DEFAULT, NO_LOSS, (run, random) -> {
            PostgresStore store = postgres(run);
            Node outside = randomNode(run, random);
            outside.proxy().refuse(true);
            outside.proxy().cut();
            run.awaitAcknowledged(100);
            List<Connection> others = occupyConnections(store);
            outside.proxy().refuse(false);

            eventually().until(() -> {
                others.addAll(occupyConnections(store)); // the other nodes give up their spare connections
                return store.logged("too many clients") >= 20;
            });
            run.awaitAcknowledged(100);
            for (Connection other : others) {
                other.close();
            }
        });
    }

    @Test
    @DisplayName("the synchronous standby is away, and returns")
    void standbyAway() throws Exception {
        runScenario(Settings.DEFAULT, NO_LOSS.withLongOutage(), (run, random) -> {
            PostgresStore primary = postgres(run);
            try (FaultProxy log = FaultProxy.to(primary.port());
                    PostgresStore standby = primary.startStandby(Replication.SYNCHRONOUS, log.port())) {
                log.refuse(true);
                log.cut();
                writeWithoutStandby(run);
                log.refuse(false);
                run.awaitEachNode(30);
                standby.server().awaitReplayOf(primary.server());
                primary.execute("ALTER SYSTEM RESET synchronous_standby_names");
                primary.execute("SELECT pg_reload_conf()");
            }
        });
    }

    /** Writes to new topics while the standby is away, until each node has refused many times. */
    static void writeWithoutStandby(FaultRun run) {
        int limit = 8 * run.nodes().size();
        for (int round = 0; round < 20; round++) {
            eventually()
                    .failFast(() -> waitingForStandby(run) > limit)
                    .untilAsserted(() -> assertThat(run.nodes()).allSatisfy(node -> {
                        assertThat(node.backend()
                                        .commit(Writes.put(UUID.randomUUID().toString(), "key"))
                                        .toCompletableFuture())
                                .failsWithin(BOUND)
                                .withThrowableThat()
                                .withMessageContaining("waiting for the synchronous standby");
                        assertThat(node.backend().info().details()).containsKey("abandonedSessions");
                    }));
        }
        assertThat(waitingForStandby(run)).isPositive().isLessThanOrEqualTo(limit);
        assertThat(postgres(run).logged("wait for synchronous replication")).isZero();
    }

    private static long waitingForStandby(FaultRun run) {
        return postgres(run).sessions("wait_event = 'SyncRep'");
    }

    private static List<Connection> occupyConnections(PostgresStore store) {
        List<Connection> connections = new ArrayList<>();
        try {
            while (true) {
                connections.add(PostgresStore.dataSource(store.port()).getConnection());
            }
        } catch (SQLException e) {
            assertThat(e.getSQLState()).isEqualTo("53300");
            return connections;
        }
    }

    static PostgresStore postgres(FaultRun run) {
        return (PostgresStore) run.store();
    }
}
