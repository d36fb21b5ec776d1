package io.distsync.modes;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.ReleasedJars;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Another JVM with a heap of 256 MB. Closing kills it. */
record Jvm(Process process, Path log) implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofMinutes(10);

    static final String CLASS_PATH = System.getProperty("java.class.path");

    static Jvm shop(Path directory, List<String> store, String... more) throws IOException {
        return shop(directory, List.of(), store, more);
    }

    static Jvm shop(Path directory, List<String> options, List<String> store, String... more) throws IOException {
        List<String> words = new ArrayList<>(options);
        words.addAll(List.of("-cp", CLASS_PATH, ShopApplication.class.getName()));
        words.addAll(store);
        words.addAll(List.of(more));
        return start(directory, words);
    }

    /** Starts a {@link ReleasedShop} on the jars of {@code 7b9415ca}, which replace the modules of this build. */
    static Jvm released(Path directory, String store) throws IOException {
        return start(directory, List.of("-cp", classPathOf("7b9415ca"), ReleasedShop.class.getName(), store));
    }

    /** Returns the class path of this process, in which the jars of a release replace the modules of this build. */
    static String classPathOf(String release) {
        List<String> entries = new ArrayList<>(List.of(CLASS_PATH.split(File.pathSeparator, -1)));
        // The released core would load the services of the current starter.
        entries.removeIf(entry -> entry.contains("sync-spring-boot-starter"));
        entries.removeIf(entry -> entry.contains("sync-recipes") && !ReleasedJars.isListed("sync-recipes", release));
        for (String module : List.of("sync-core", "sync-recipes", "sync-raft", "sync-jdbc")) {
            if (ReleasedJars.isListed(module, release)) {
                Path jar = ReleasedJars.jar(module, release);
                entries.replaceAll(entry -> entry.contains(module) ? jar.toString() : entry);
            }
        }
        return String.join(File.pathSeparator, entries);
    }

    static Jvm start(Path directory, List<String> words) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(words);
        Path log = Files.createTempFile(directory, "jvm", ".log");
        return new Jvm(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start(),
                log);
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    void awaitOutput(String text) {
        eventually()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .failFast(() -> assertThat(process.isAlive()).as(output()).isTrue())
                .until(() -> output().contains(text));
    }

    /** Waits until a shop has started, and returns its port. */
    int awaitStart() throws IOException {
        awaitOutput(ShopApplication.STARTED);
        return Integer.parseInt(output().replaceFirst("(?s).*" + ShopApplication.STARTED + " on port (\\d+).*", "$1"));
    }

    int awaitExit() {
        return process.onExit().orTimeout(2, TimeUnit.MINUTES).join().exitValue();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
