package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts two {@link LargeMapProcess nodes} one after the other, while both update a large map and listen to it. {@code
 * -Dsync.test.map.entries} changes the size of the map.
 */
@ServerTest
@FullBuildTest
class LargeMapRestartTest {

    private static final Logger log = LoggerFactory.getLogger(LargeMapRestartTest.class);

    private static final int ENTRIES = Integer.getInteger("sync.test.map.entries", 200_000);
    private static final int LARGEST_COMMIT = 256;
    private static final int WRITES_BETWEEN_STEPS = 300;

    /** A node needs processor time for each answer. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @AutoClose
    private final Processes processes = new Processes();

    private final AtomicInteger questions = new AtomicInteger();

    @ParameterizedTest
    @EnumSource
    void nodesLoadInOnePassAndEndEqualToTheStore(Servers.Mode mode) {
        try (Servers servers = mode.start(Durability.NONE)) {
            fill(servers);
            List<Long> nodes = new ArrayList<>(List.of(start(servers), start(servers)));
            long commitsDuringLoads = 0;

            for (int i = 0; i < nodes.size(); i++) {
                nodes.forEach(this::awaitWrites);
                long old = nodes.get(i);
                commitsDuringLoads += verifyLoad(old);
                processes.terminate(old);
                eventually().until(() -> !processes.isAlive(old));
                nodes.set(i, start(servers));
            }
            nodes.forEach(this::awaitWrites);
            nodes.forEach(node -> ask(node, "stop"));

            String stored = LargeMapProcess.summary(read(servers));
            for (long node : nodes) {
                eventually().pollInterval(POLL_INTERVAL).untilAsserted(() -> {
                    assertThat(ask(node, "copy")).as("copy of the lambda").isEqualTo(stored);
                    assertThat(ask(node, "replica")).as("replica").isEqualTo(stored);
                });
                commitsDuringLoads += verifyLoad(node);
            }
            assertThat(commitsDuringLoads).as("commits between the pages").isPositive();
            assertThat(processes.reports("PROBLEM")).isEmpty();
            processes.killAll();
        }
    }

    private static void fill(Servers servers) {
        try (SyncBackend backend = servers.open();
                SyncService service =
                        SyncService.builder(backend).timeout(BOUND).build()) {
            SyncMap<String> map = service.map(LargeMapProcess.TOPIC);
            for (int first = 0; first < ENTRIES; first += LARGEST_COMMIT) {
                IntStream numbers = IntStream.range(first, Math.min(ENTRIES, first + LARGEST_COMMIT));
                map.commit(commit ->
                        numbers.forEach(each -> commit.put(LargeMapProcess.key(each), LargeMapProcess.value(each))));
            }
        }
    }

    private static Map<String, String> read(Servers servers) {
        try (SyncBackend backend = servers.openDirect();
                SyncService service =
                        SyncService.builder(backend).timeout(BOUND).build()) {
            Map<String, String> stored = new HashMap<>();
            StoreReader.get(service.map(LargeMapProcess.TOPIC).readAllAsync(""))
                    .entries()
                    .forEach(entry -> stored.put(entry.key(), entry.value()));
            assertThat(stored).hasSizeGreaterThan(ENTRIES / 2);
            return stored;
        }
    }

    /** Starts a node and waits for its load. */
    private long start(Servers servers) {
        long node = processes.launch(LargeMapProcess.class, 512, servers.arguments(String.valueOf(ENTRIES)));
        eventually()
                .pollInterval(POLL_INTERVAL)
                .untilAsserted(() -> assertThat(ask(node, "loaded")).isEqualTo("true"));
        return node;
    }

    private void awaitWrites(long node) {
        long earlier = count(node, "writes");
        eventually().pollInterval(POLL_INTERVAL).until(() -> count(node, "writes") >= earlier + WRITES_BETWEEN_STEPS);
    }

    /** Returns the number of commits that the node has merged into its load. */
    private long verifyLoad(long node) {
        assertThat(count(node, "passes")).as("passes over the map").isOne();
        assertThat(count(node, "resets")).as("resets").isZero();
        long merged = count(node, "commits-during-load");
        log.info("Node {} merged {} commits into its load, and wrote {} times", node, merged, count(node, "writes"));
        return merged;
    }

    private long count(long node, String question) {
        return Long.parseLong(ask(node, question));
    }

    private String ask(long node, String question) {
        assertThat(processes.reports("PROBLEM")).isEmpty();
        String numbered = question + "#" + questions.incrementAndGet();
        processes.write(node, numbered);
        return processes.await(node, numbered, BOUND).detail();
    }
}
