package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringApplication;

/** Spring reads these system properties once for each JVM, and the first lifecycle processor acts on them. */
@ServerTest
class TrainingRunTest extends ConfigApplications {

    record Training(Pool pool) implements SmartInitializingSingleton {

        public static void main(String[] arguments) {
            SpringApplication.run(
                            new Class<?>[] {Client.class, RedisImportTest.WithRedis.class, Training.class}, arguments)
                    .close();
            System.out.println("main has returned");
        }

        @Override
        public void afterSingletonsInstantiated() {
            System.out.println("created the beans with " + pool.name());
        }
    }

    @Test
    void applicationsOwnContextExitsOnRefresh() throws Exception {
        assertThat(run("spring.context.exit", 0))
                .contains("created the beans with stored")
                .doesNotContain("main has returned");
    }

    /** Without CRaC, the context that would take the checkpoint fails instead. */
    @Test
    @FullBuildTest
    void applicationsOwnContextTakesTheCheckpoint() throws Exception {
        assertThat(run("spring.context.checkpoint", 1))
                .containsSubsequence("created the beans with stored", "Checkpoint on refresh requires");
    }

    private String run(String property, int exitCode) throws Exception {
        try (RedisServer server = RedisServer.start(RedisServer.Durability.NONE)) {
            String[] arguments = {
                "--spring.config.import=sync:",
                "--spring.application.name=orders",
                "--spring.main.web-application-type=none",
                "--sync.mode=redis",
                "--sync.config.import-timeout=60s",
                "--spring.data.redis.host=127.0.0.1",
                "--spring.data.redis.port=" + server.port()
            };
            App writer = start(application(RedisImportTest.WithRedis.class), arguments);
            writer.set("pool.name=stored");
            writer.context().close();

            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(ChildJvm.shortLived(256));
            command.addAll(List.of(
                    "-D" + property + "=onRefresh",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Training.class.getName()));
            command.addAll(List.of(arguments));
            Path output = directory.resolve("output");
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(process.waitFor()).as(Files.readString(output)).isEqualTo(exitCode);
                return Files.readString(output);
            } finally {
                process.destroyForcibly();
            }
        }
    }
}
