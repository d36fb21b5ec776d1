package io.distsync.release;

import org.junit.jupiter.api.Test;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Migrates the database of a published release while its nodes write. */
@ServerTest
class PostgresMigrationReleaseTest {

    @Test
    void publishedNodesWorkThroughTheMigrationAndStartAfterIt() {
        Release release = Release.previous();
        try (PostgresStore store = new PostgresStore(PostgresServer.start());
                Processes processes = new Processes()) {
            Node running = NodeProcess.launch(processes, release, store.arguments());
            eventually().untilAsserted(() -> running.head("probe"));
            running.listen("state");
            running.increment("state", 1);
            long epoch = running.head("state").epoch();
            AtomicLong updates = new AtomicLong(1);
            AtomicBoolean stopped = new AtomicBoolean();
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
                while (!stopped.get()) {
                    running.increment("state", 5);
                    updates.addAndGet(5);
                }
            });

            Node current = NodeProcess.launch(processes, Release.current(), store.arguments());
            eventually().until(() -> store.server().query("postgres", "SELECT layout FROM sync_store"), "4"::equals);
            current.increment("state", 20);
            stopped.set(true);
            load.join();
            Node started = NodeProcess.launch(processes, release, store.arguments());
            eventually().untilAsserted(() -> started.head("probe"));
            started.increment("state", 1);

            List<Long> all =
                    LongStream.rangeClosed(1, updates.get() + 21).boxed().toList();
            eventually()
                    .untilAsserted(
                            () -> assertThat(running.receivedValues("state")).isEqualTo(all));
            assertThat(current.head("state").epoch()).isEqualTo(epoch);
        }
    }

    @Test
    void publishedNodeSharesLocksAndTurnsWithNodesThatWaitInTheServer() {
        Release release = Release.previous();
        PostgresServer server =
                PostgresServer.builder().setting("track_functions", "pl").start();
        try (PostgresStore store = new PostgresStore(server);
                Processes processes = new Processes()) {
            List<Node> nodes = Stream.of(release, Release.current(), Release.current())
                    .map(version -> {
                        Node node = NodeProcess.launch(processes, version, store.arguments());
                        eventually().untilAsserted(() -> node.head("probe"));
                        return node;
                    })
                    .toList();
            nodes.get(0).listen("state");
            AtomicLong updates = new AtomicLong();

            eventually().until(() -> {
                onAll(nodes, node -> node.incrementLocked("guarded", "guard", 20));
                onAll(nodes, node -> node.increment("state", 20));
                updates.addAndGet(20L * nodes.size());
                return "2"
                        .equals(
                                server.query(
                                        "postgres",
                                        "SELECT count(*) FROM pg_stat_user_functions"
                                                + " WHERE funcname IN ('sync_await_turn', 'sync_await_removals') AND calls >= 20"));
            });

            assertThat(nodes.get(0).stored("guarded")).containsEntry("", updates.toString());
            List<Long> all = LongStream.rangeClosed(1, updates.get()).boxed().toList();
            eventually()
                    .untilAsserted(() ->
                            assertThat(nodes.get(0).receivedValues("state")).isEqualTo(all));
        }
    }

    private static void onAll(List<Node> nodes, Consumer<Node> work) {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(() -> work.accept(node), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
