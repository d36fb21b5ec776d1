package io.distsync.cluster;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Runs {@link ClusterMain} for a test, in a directory of its own. */
final class Launch implements AutoCloseable {

    static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Pattern ADDRESS = Pattern.compile("Open http://127\\.0\\.0\\.1:(\\d+) ");

    private final Path log;
    private final Path temporary;
    private final Process process;
    private final Set<ProcessHandle> seen = new HashSet<>();

    /** Starts the launcher. Options that begin with {@code -D} are for its JVM, and the others are its arguments. */
    Launch(String... options) throws IOException {
        this(builder -> {}, options);
    }

    Launch(Consumer<ProcessBuilder> customizer, String... options) throws IOException {
        log = Files.createTempFile("launch-", ".log");
        temporary = Files.createTempDirectory("launch-");
        temporary.toFile().setExecutable(true, false); // Root runs PostgreSQL as another user.
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(128));
        command.addAll(List.of("-Djava.io.tmpdir=" + temporary, "-Dcluster.port=0"));
        Stream.of(options).filter(option -> option.startsWith("-D")).forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), ClusterMain.class.getName()));
        Stream.of(options).filter(option -> !option.startsWith("-D")).forEach(command::add);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        customizer.accept(builder);
        process = builder.start();
        seen.add(process.toHandle());
    }

    /** Returns the process, and remembers its descendants for {@link #awaitNothingLeft}. */
    Process process() {
        process.descendants().forEach(seen::add);
        return process;
    }

    String output() {
        return Repository.read(log);
    }

    void awaitOutput(String text) {
        awaitThat(() -> !process().isAlive() || output().contains(text));
        assertThat(output()).contains(text);
    }

    /** Waits until the cluster is ready, and returns the port of its page. */
    int awaitPort() {
        awaitOutput("Ctrl-C");
        return Integer.parseInt(
                ADDRESS.matcher(output()).results().findFirst().orElseThrow().group(1));
    }

    void awaitNothingLeft() {
        assertThat(seen).as("the launcher and its descendants").hasSizeGreaterThan(1);
        awaitEnd();
        assertThat(temporary).isEmptyDirectory();
    }

    /** A process that nobody reaps counts as alive, but it has no command any more. */
    private void awaitEnd() {
        awaitThat(() -> seen.stream()
                .noneMatch(each -> each.isAlive() && each.info().command().isPresent()));
    }

    static void awaitThat(Callable<Boolean> condition) {
        eventually()
                .atMost(START_TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .until(condition);
    }

    @Override
    public void close() throws IOException {
        try {
            process().destroy();
            awaitEnd();
        } finally {
            seen.forEach(ProcessHandle::destroyForcibly);
            FileSystemUtils.deleteRecursively(temporary);
            Files.delete(log);
        }
    }
}
