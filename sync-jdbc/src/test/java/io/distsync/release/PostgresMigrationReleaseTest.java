package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.jdbc.Catalog;
import io.distsync.backend.jdbc.ReleasedLayouts;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrates the dumps of published releases, and lets a node of the previous release use the result. */
@ServerTest
class PostgresMigrationReleaseTest {

    @ParameterizedTest(name = "layout {0}")
    @ValueSource(ints = {1, 2, 3, 4})
    void dumpOpensWholeWithTheCatalogOfANewStore(int layout) {
        Release release = ReleasedLayouts.release(layout);
        try (PostgresStore store = new PostgresStore(PostgresServer.start());
                Processes processes = new Processes()) {
            PostgresServer server = store.server();
            Node published = NodeProcess.connect(processes, release, store.arguments());
            Contents stored = published.write(release.name(), Sample.EVERYTHING);
            processes.kill(published.pid());
            String dump = server.dump("postgres");
            server.execute("postgres", "DROP SCHEMA public CASCADE; CREATE SCHEMA public");
            server.restore("postgres", dump);
            assertThat(layoutOf(store)).isEqualTo(layout);

            Node current = NodeProcess.connect(processes, Release.current(), store.arguments());

            assertThat(current.read(release.name(), Sample.EVERYTHING)).isEqualTo(stored);
            String fresh = server.createDatabase();
            server.execute(fresh, PostgresScript.text());
            // Only an unused store receives the triggers for a subscription, which layout 1 lacks.
            assertThat(Catalog.of(server, "postgres"))
                    .containsExactlyElementsOf(Catalog.of(server, fresh).stream()
                            .filter(object -> layout > 1 || !object.matches("trigger (?!sync_staged).*"))
                            .toList());
        }
    }

    @ParameterizedTest(name = "layout {0}")
    @ValueSource(ints = {1, 2, 3})
    @FullBuildTest
    void publishedNodeStartsAfterTheMigration(int layout) {
        try (PostgresStore store = new PostgresStore(PostgresServer.start());
                Processes processes = new Processes()) {
            store.server().execute("postgres", ReleasedLayouts.script(layout));
            Node current = NodeProcess.connect(processes, Release.current(), store.arguments());
            assertThat(layoutOf(store)).isEqualTo(4);
            current.listen("state");
            current.increment("state", 20);

            NodeProcess.connect(processes, Release.previous(), store.arguments())
                    .increment("state", 1);

            List<Long> all = LongStream.rangeClosed(1, 21).boxed().toList();
            eventually()
                    .untilAsserted(
                            () -> assertThat(current.receivedValues("state")).isEqualTo(all));
        }
    }

    @Test
    @FullBuildTest
    void publishedNodeSharesLocksAndTurnsWithNodesThatWaitInTheServer() {
        Release release = Release.previous();
        PostgresServer server =
                PostgresServer.builder().setting("track_functions", "pl").start();
        try (PostgresStore store = new PostgresStore(server);
                Processes processes = new Processes()) {
            List<Node> nodes = Stream.of(release, Release.current(), Release.current())
                    .map(version -> NodeProcess.connect(processes, version, store.arguments()))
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

    private static int layoutOf(PostgresStore store) {
        return Integer.parseInt(String.valueOf(store.server().query("postgres", "SELECT layout FROM sync_store")));
    }

    private static void onAll(List<Node> nodes, Consumer<Node> work) {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(() -> work.accept(node), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
