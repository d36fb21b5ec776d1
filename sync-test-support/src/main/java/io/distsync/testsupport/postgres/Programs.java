package io.distsync.testsupport.postgres;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs external programs. PostgreSQL and PgBouncer refuse to run as root, so root runs them as {@code nobody}. */
final class Programs {

    static final String USER_ID = run("id", "-u").strip();
    private static final boolean ROOT = USER_ID.equals("0");
    private static final String NOBODY = "nobody";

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
            String group = run("id", "-g", NOBODY).strip();
            result.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + group, "--clear-groups"));
        }
        Stream.of(command).map(Object::toString).forEach(result::add);
        return result;
    }

    /** Makes the servers' user the owner of a directory and its content. */
    static void handOver(Path directory) {
        if (ROOT) {
            run("chown", "-R", NOBODY, directory);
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

    /** Returns the directories of the PATH. */
    static Stream<Path> path() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(Pattern.quote(File.pathSeparator)))
                .filter(directory -> !directory.isEmpty())
                .map(Path::of);
    }
}
