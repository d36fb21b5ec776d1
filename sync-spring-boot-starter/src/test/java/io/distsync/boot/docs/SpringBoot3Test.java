package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application on the jars of Spring Boot 3.5, which {@code -Pfull} copies. */
@ServerTest
@FullBuildTest
class SpringBoot3Test {

    private static final Path JARS = Path.of("target", "spring-boot-3");

    /** Matches the project's own classes, and the dependencies of the core that Spring Boot 3.5 does not supply. */
    private static final Pattern SHARED =
            Pattern.compile("(test-)?classes|(sync-|slf4j-api-|logback-|caffeine-|jackson-(core|databind)-3).*");

    @TempDir
    Path directory;

    @BeforeAll
    static void requireJars() {
        assertThat(JARS).as("the jars that -Pfull copies").isDirectory();
    }

    @Test
    void starterNamesSpringBoot4() throws Exception {
        assertThat(run("--spring.config.import=sync:"))
                .contains("APPLICATION FAILED TO START", "requires Spring Boot 4", "runs on Spring Boot 3.5.");
    }

    @Test
    void coreWorksBesideTheDisabledStarter() throws Exception {
        try (RedisServer server = RedisServer.start(RedisServer.Durability.NONE)) {
            assertThat(run(
                            "--sync.enabled=false",
                            "--spring.config.import=sync:",
                            "--spring.data.redis.url=redis://127.0.0.1:" + server.port()))
                    .contains("Start 1 on 3.5.");
        }
    }

    private String run(String... arguments) throws IOException, InterruptedException {
        String shared = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> SHARED.matcher(new File(entry).getName()).matches())
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(List.of("-cp", JARS + File.separator + "*" + File.pathSeparator + shared));
        command.add(SpringBoot3Application.class.getName());
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as("the application has ended")
                    .isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
