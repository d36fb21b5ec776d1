package io.distsync.boot.internal.raft;

import static io.distsync.boot.internal.raft.SyncRaftAutoConfigurationTest.analysis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.io.DefaultResourceLoader;

class RaftExportListenerTest {

    @TempDir
    Path directory;

    @Test
    void failedExportNamesItsCauseAndDoesNotStartTheApplication() {
        Throwable failure = catchThrowable(() -> new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run("--sync.raft.directory=" + directory.resolve("a"), "--sync.raft.export-file=" + file()));

        assertThat(analysis(failure)).contains("it does not exist", "Set sync.raft.directory");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void applicationWithoutTheStarterIgnoresTheProperty() {
        Throwable failure = catchThrowable(() -> new SpringApplicationBuilder(Application.class)
                .resourceLoader(new DefaultResourceLoader(new FilteredClassLoader(SyncProperties.class)))
                .web(WebApplicationType.NONE)
                .run("--sync.raft.directory=" + directory.resolve("a"), "--sync.raft.export-file=" + file()));

        assertThat(failure).hasRootCauseMessage("the application has started");
    }

    @Test
    @FullBuildTest
    void applicationExportsAndExitsWithoutStarting() throws IOException, InterruptedException {
        try (RaftSyncBackend member =
                        RaftSyncBackend.builder(directory.resolve("a")).build();
                SyncService service = SyncService.using(member)) {
            service.send(Topic.of("greeting", String.class), "hello");

            assertThat(export()).as("exit code while the member runs").isEqualTo(1);
            assertThat(output()).content().contains("a running member uses the directory");
            assertThat(file()).doesNotExist();
        }

        assertThat(export()).isZero();
        assertThat(output()).content().contains("Exported " + directory.resolve("a"));
        assertThat(SyncBackups.verify(file()).entries()).isEqualTo(1);
    }

    private int export() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName(),
                        "--sync.raft.directory=" + directory.resolve("a"),
                        "--sync.raft.export-file=" + file())
                .redirectErrorStream(true)
                .redirectOutput(output().toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }

    private Path file() {
        return directory.resolve("backup");
    }

    private Path output() {
        return directory.resolve("output");
    }

    /** An application that must never be created. */
    public static final class Application {

        Application() {
            throw new IllegalStateException("the application has started");
        }

        public static void main(String[] arguments) {
            new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .run(arguments);
        }
    }
}
