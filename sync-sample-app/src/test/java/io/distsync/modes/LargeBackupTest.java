package io.distsync.modes;

import static io.distsync.modes.ShopApplication.backUp;
import static io.distsync.modes.ShopApplication.restoring;
import static io.distsync.modes.ShopApplication.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backup.SyncBackups;
import io.distsync.modes.Store.Mode;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a large store through nodes with a heap of 256 MB, and logs the rates. It runs only with {@code
 * -Dsync.test.backup.megabytes=1024}. A Raft member also gets the heap for its state.
 */
@ServerTest
@FullBuildTest
@EnabledIfSystemProperty(named = LargeBackupTest.MEGABYTES, matches = "\\d+")
class LargeBackupTest {

    static final String MEGABYTES = "sync.test.backup.megabytes";

    private static final Logger log = LoggerFactory.getLogger(LargeBackupTest.class);

    private static final int VALUE_BYTES = 4_096;
    private static final int VALUES_PER_COMMIT = 64;

    @TempDir
    static Path directory;

    private static Path file;

    /** Half of the data is in one map, which is larger than the heap. The other half is in 100 maps. */
    @BeforeAll
    static void writeBackup() throws IOException {
        file = directory.resolve("large.backup");
        try (Store store = new Store(Mode.REDIS, directory);
                var node = start(store.arguments("a"))) {
            Random random = new Random(1);
            for (int i = 0; i < Integer.getInteger(MEGABYTES) * ((1 << 20) / VALUE_BYTES / VALUES_PER_COMMIT); i++) {
                String prefix = i + "/";
                Topic<String> topic = Topic.of(i % 2 == 0 ? "large" : "small-" + i % 200, String.class)
                        .withKeysOnlyLog();
                node.getBean(SyncService.class)
                        .map(topic)
                        .commit(commit -> IntStream.range(0, VALUES_PER_COMMIT)
                                .forEach(key -> commit.put(prefix + key, value(random))));
            }
            node.getBean(SyncBackups.class).backUp(file);
        }
    }

    private static String value(Random random) {
        byte[] bytes = new byte[VALUE_BYTES * 3 / 4];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "JDBC", "RAFT"})
    void storePassesThroughASmallHeap(Mode mode) throws Exception {
        int megabytes = Integer.getInteger(MEGABYTES);
        int heap = 256 + (mode == Mode.RAFT ? megabytes * 3 / 2 : 0);
        List<String> options = List.of(
                "-Xmx" + heap + "m",
                "-XX:TieredStopAtLevel=4",
                "-XX:-UseSerialGC",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError");
        try (Store store = new Store(mode, directory)) {
            List<String> arguments = new ArrayList<>(store.arguments("a"));
            arguments.add("--sync.raft.quota=" + 2 * megabytes + "MB");
            try (Jvm node = Jvm.shop(directory, options, arguments, restoring(file))) {
                node.awaitOutput("The start waits until the store has the backup");
                long started = System.nanoTime();
                node.awaitOutput("The store is restored");
                report(mode, "restore", started);

                int port = node.awaitStart();
                started = System.nanoTime();
                Path copy = backUp(port, directory.resolve("copy.backup"));
                report(mode, "backup", started);

                assertThat(SyncBackups.verify(copy).entries())
                        .isGreaterThanOrEqualTo(SyncBackups.verify(file).entries());
                Files.delete(copy);
            }
        }
    }

    private static void report(Mode mode, String operation, long startedNanos) throws IOException {
        long millis = (System.nanoTime() - startedNanos) / 1_000_000;
        log.info(
                "{}, {} of {} bytes: {} ms, {} MB/s, load average {}",
                mode,
                operation,
                Files.size(file),
                millis,
                Files.size(file) / 1_000 / millis,
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }
}
