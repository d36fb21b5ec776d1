package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.LogSizeWarnings;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.UnavailableBroadcaster;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warning about a log that outgrows a server of 64 MB, whose scripts cannot call {@code INFO}. */
@ServerTest
class RedisLogSizeTest extends RedisTestCase {

    @AutoClose
    private final LogSizeWarnings warnings = new LogSizeWarnings();

    @BeforeEach
    void limitMemory() {
        server.call("CONFIG", "SET", "maxmemory", "64mb");
    }

    @ParameterizedTest(name = "with an outbox: {0}")
    @ValueSource(booleans = {false, true})
    void largeStateIsReportedOnceAndEarly(boolean hasOutbox) {
        try (SyncBackend backend = (hasOutbox ? node().broadcaster(new UnavailableBroadcaster()) : node()).build()) {
            BulkWriter writer = new BulkWriter(backend, "board");

            writer.write(250, 1, 100_000, 1);
            awaitWarning();
            writer.write(150, 1, 100_000, 1);

            assertThat(warnings.lines()).singleElement().asString().contains("'board'", "100 MB", "sync.retention");
            assertThat(writer.logged()).isEqualTo(400);
        }
    }

    @Test
    void changesOfOtherNodesCount() {
        for (int i = 0; i < 10; i++) {
            try (SyncBackend backend = node().build()) {
                new BulkWriter(backend, "board").write(25, 1, 100_000, 1);
            }
        }

        awaitWarning();
    }

    @Test
    void logsThatOnlyFitAloneAreReported() {
        try (SyncBackend backend = node().build()) {
            List<BulkWriter> writers = IntStream.range(0, 5)
                    .mapToObj(i -> new BulkWriter(backend, "board" + i))
                    .toList();

            for (int i = 0; i < 45; i++) {
                writers.forEach(writer -> writer.write(10, 1, 20_000, 1));
            }

            awaitWarning();
        }
    }

    @Test
    void logsThatFitAreNotReported() {
        try (SyncBackend backend = node().build()) {
            new BulkWriter(backend, "short").retaining(256, 0).write(600, 1, 50_000, 1);
            new BulkWriter(backend, "rare").write(3, 1, 1_000_000, 1);
            BulkWriter mixed = new BulkWriter(backend, "mixed");
            for (int i = 0; i < 5; i++) {
                mixed.write(1, 1, 1_000_000, 1);
                mixed.write(1, 250, 100, 10);
            }

            assertThat(warnings.lines()).isEmpty();
        }
    }

    private void awaitWarning() {
        eventually().untilAsserted(() -> assertThat(warnings.lines()).isNotEmpty());
    }

    private static RedisSyncBackend.Builder node() {
        return RedisSyncBackend.builder(driver, RedisURI.create(server.uri()))
                .rewriteScripts(script -> script.replace("'INFO'", "'UNKNOWN'"));
    }
}
