package io.distsync.cluster;

import io.distsync.testsupport.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/** The JVMs of one cluster and their temporary directory. Thread-safe: nothing is created once {@link #close} has begun. */
final class Processes implements AutoCloseable {

    private static final int HEAP_MEGABYTES = 256;
    private static final int END_WITHIN_SECONDS = 30;

    private final Path logs;
    private final List<Child> children = new ArrayList<>();
    private @Nullable Path directory;
    private boolean closed;

    Processes(Path logs) throws IOException {
        FileSystemUtils.deleteRecursively(logs);
        this.logs = Files.createDirectories(logs);
    }

    /** Returns the temporary directory of all JVMs. */
    synchronized Path directory() throws IOException {
        requireOpen();
        if (directory == null) {
            directory = Files.createTempDirectory("distsync-cluster-");
            directory.toFile().setExecutable(true, false); // Root runs PostgreSQL as another user.
        }
        return directory;
    }

    /** Starts a JVM with the class path of this one and the given system properties. */
    synchronized Child start(String name, Class<?> main, Map<String, String> properties, List<String> arguments)
            throws IOException {
        List<String> words = new ArrayList<>(ChildJvm.shortLived(HEAP_MEGABYTES));
        words.add("-Djava.io.tmpdir=" + directory());
        words.add("-D" + Lifeline.DIRECTORY + "=" + directory());
        properties.forEach((key, value) -> words.add("-D" + key + "=" + value));
        words.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        words.addAll(arguments);

        // The class path is too long for a command line on Windows.
        Path file = Files.write(
                directory().resolve(name + ".args"),
                words.stream().map(Processes::quote).toList(),
                Charset.forName(System.getProperty("native.encoding")));
        File log = logs.resolve(name + ".log").toFile();
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "@" + file)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        // The settings of another project must not connect the nodes to its servers, or open a port beyond loopback.
        builder.environment().keySet().removeIf(key -> key.matches("(?i)(SPRING|SYNC|SERVER|MANAGEMENT)_.*"));
        long logStart = log.length();
        Child child = new Child(builder.start(), log.toPath(), logStart);
        children.add(child);
        return child;
    }

    private static String quote(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Throws a {@link CancellationException} once {@link #close} has begun. */
    synchronized void requireOpen() {
        if (closed) {
            throw new CancellationException("The cluster is stopping.");
        }
    }

    /** Ends all processes and deletes their data. The logs remain. */
    @Override
    public synchronized void close() {
        closed = true;
        children.forEach(Child::abandon);
        children.forEach(child -> child.awaitEnd(Duration.ofSeconds(END_WITHIN_SECONDS)));
        if (directory == null || Lifeline.delete(directory.toFile())) {
            System.out.println("\nThe cluster has stopped, and its data is deleted.");
        } else {
            System.out.println("\nThe cluster has stopped, but " + directory + " could not be deleted.");
        }
    }
}
