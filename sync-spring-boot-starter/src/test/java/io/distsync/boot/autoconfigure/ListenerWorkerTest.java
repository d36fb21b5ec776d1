package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncListener;
import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Runs an application that has only a listener in a JVM of its own. */
@ServerTest
@FullBuildTest
class ListenerWorkerTest {

    @ParameterizedTest
    @CsvSource({"return, true", "exit, false", "--sync.lifecycle.keep-alive=false, false", "--listen=false, false"})
    void workerThatEndsWithItsMainMethodSaysHowToStayAlive(String argument, boolean warns, @TempDir Path directory)
            throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Worker.class.getName(), argument));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(() -> "exit code; see " + output).isZero();
            assertThat(Files.readString(output).contains("Set spring.main.keep-alive=true"))
                    .as(Files.readString(output))
                    .isEqualTo(warns);
        } finally {
            process.destroyForcibly();
        }
    }

    @ImportAutoConfiguration({SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class})
    static class Worker {

        @SyncListener(autoStartup = "${listen:true}")
        void listen(AppState state) {}

        public static void main(String[] arguments) {
            new SpringApplicationBuilder(Worker.class)
                    .web(WebApplicationType.NONE)
                    .run(arguments);
            if (arguments[0].equals("exit")) {
                System.exit(0);
            }
        }
    }
}
