package io.distsync.release;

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
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Migrates the database of a published release while its nodes write. */
@ServerTest
class PostgresMigrationReleaseTest {

    static List<Release> releases() {
        return Release.before("0.3.0", Release.Library.JDBC);
    }

    static List<Release> laterReleases() {
        return Release.since("0.3.0", Release.Library.JDBC);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void publishedNodesWorkThroughTheMigrationAndStartAfterIt(Release release) {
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
            eventually().until(() -> store.server().query("postgres", "SELECT layout FROM sync_store"), "3"::equals);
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

    @ParameterizedTest(name = "release {0}")
    @MethodSource("laterReleases")
    @FullBuildTest
    void nodesOfLaterReleasesWorkThroughTheStartOfThisBuild(Release release) {
        publishedNodesWorkThroughTheMigrationAndStartAfterIt(release);
    }
}
