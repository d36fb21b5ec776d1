package io.distsync.testsupport.postgres;

import static io.distsync.testsupport.wait.Waits.eventually;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs external programs. PostgreSQL and PgBouncer refuse to run as root, so root runs them as {@code nobody}. */
final class Programs {

    static final boolean ROOT = run("id", "-u").strip().equals("0");
    private static final String NOBODY = "nobody";
    private static final int NO_GROUP = 65_534;

    private Programs() {}

    /** Runs a program to its end and returns its output. Throws {@link IllegalStateException} if it fails. */
    static String run(Object... command) {
        return run(Stream.of(command).map(Object::toString).toList());
    }

    static String run(List<String> command) {
        try {
            Process process = builder(command).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int status = process.onExit().join().exitValue();
            if (status != 0) {
                throw new IllegalStateException(String.join(" ", command) + " ended with " + status + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prepares a process that does not depend on the developer's locale, directory or {@code PG*} variables. */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("LC_ALL", "C");
        return builder;
    }

    /** Returns a command that runs as the servers' user. {@code setpriv} keeps the process id. */
    static List<String> unprivileged(Object... command) {
        List<String> result = new ArrayList<>();
        if (ROOT) {
            result.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NO_GROUP, "--clear-groups"));
        }
        Stream.of(command).map(Object::toString).forEach(result::add);
        return result;
    }

    /**
     * Returns a command that leaves the terminal's process group and keeps its process id. Otherwise, Ctrl-C would stop a server
     * while the JVM still needs it to shut down. macOS has no {@code setsid}.
     */
    static List<String> detached(List<String> command) {
        Stream<String> prefix = Stream.of(List.of("setsid"), List.of("perl", "-e", "setpgrp; exec @ARGV", "--"))
                .filter(words -> path().anyMatch(directory -> Files.isExecutable(directory.resolve(words.get(0)))))
                .limit(1)
                .flatMap(List::stream);
        return Stream.concat(prefix, command.stream()).toList();
    }

    /** Makes the servers' user the owner of a file, or of a directory and its content. */
    static void handOver(Path path) {
        if (ROOT) {
            run("chown", "-R", NOBODY, path);
        }
    }

    /** Creates a temporary directory that belongs to the servers' user. */
    static Path temporaryDirectory(String prefix) {
        try {
            Path directory = Files.createTempDirectory(prefix);
            handOver(directory);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(Path directory) {
        run("rm", "-rf", directory);
    }

    /** Returns the entries of a directory, or nothing if it does not exist. */
    static Stream<Path> list(Path directory) {
        File[] entries = directory.toFile().listFiles();
        return entries == null ? Stream.empty() : Stream.of(entries).map(File::toPath);
    }

    static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a file that belongs to the servers' user. */
    static void write(Path file, String content) {
        try {
            handOver(Files.writeString(file, content));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for up to a minute, which allows for crash recovery on a busy machine. */
    static void await(String description, Callable<Boolean> condition) {
        eventually(description)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .until(condition);
    }

    /** Returns the directories of the PATH. */
    static Stream<Path> path() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(Pattern.quote(File.pathSeparator)))
                .filter(directory -> !directory.isEmpty())
                .map(Path::of);
    }
}
