package io.distsync.backend.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs {@link LargeStoreNode} in a heap of 256 MB. By default, it works with 5 percent of the full size.
 * {@code -Dsync.test.large.percent=100} selects 10,000 topics, 1,000,000 entries and 5,000,000 events.
 */
@FullBuildTest
class PostgresLargeStoreTest {

    @Test
    @Timeout(3_600)
    void aSmallHeapServesALargeStore() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start()) {
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(ChildJvm.withCollector("Serial", "-Xmx256m", "-XX:+ExitOnOutOfMemoryError"));
            command.addAll(List.of(
                    "-cp",
                    System.getProperty("java.class.path"),
                    LargeStoreNode.class.getName(),
                    Integer.toString(server.port()),
                    System.getProperty("sync.test.large.percent", "5")));
            Process node = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (BufferedReader output = node.inputReader()) {
                output.lines().forEach(System.out::println);
                assertThat(node.waitFor()).as("the exit code of the node").isZero();
            } finally {
                node.destroyForcibly();
            }
        }
    }
}
