package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs legal workloads in a JVM with a heap of 256 MB. */
@ServerTest
class SmallHeapTest {

    @ParameterizedTest
    @EnumSource
    @FullBuildTest
    void nodeOnRedisKeepsItsBudgets(SmallHeapProgram.Workload workload, @TempDir Path directory) throws Exception {
        try (RedisServer server = RedisServer.start(RedisServer.Durability.NONE)) {
            assertSucceeds(workload, server.port(), directory);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FLOOD", "BURST"})
    void localNodeKeepsItsBudgets(SmallHeapProgram.Workload workload, @TempDir Path directory) throws Exception {
        assertSucceeds(workload, 0, directory);
    }

    private static void assertSucceeds(SmallHeapProgram.Workload workload, int port, Path directory) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(SmallHeapProgram.class.getName(), workload.name(), Integer.toString(port)));
        Path output = directory.resolve("output");
        Process program = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = program.waitFor(3, TimeUnit.MINUTES);

            assertThat(hasEnded && program.exitValue() == 0)
                    .as("%s", Files.readString(output))
                    .isTrue();
        } finally {
            program.destroyForcibly().waitFor();
        }
    }
}
