package io.distsync.testsupport.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Gives tests access to the files of this repository. */
public final class Repository {

    private static final String MODE = "sync.test.docs";

    /** The option that makes tests update generated files instead of comparing them. */
    public static final String WRITE = "-D" + MODE + "=write";

    private Repository() {}

    /** Returns whether the {@link #WRITE} option is set. */
    public static boolean isWriting() {
        return "write".equals(System.getProperty(MODE));
    }

    /** Returns the directory of the parent project. */
    public static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("docs/architecture.md"))) {
            Path parent = directory.getParent();
            if (parent == null) {
                throw new IllegalStateException(
                        "no docs/architecture.md above " + Path.of("").toAbsolutePath());
            }
            directory = parent;
        }
        return directory;
    }

    /** Reads a text file whose path is relative to the root. */
    public static String read(String path) {
        return read(root().resolve(path));
    }

    /** Reads a text file. */
    public static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the files with the given suffix below a directory, which is relative to the root. */
    public static List<Path> files(String directory, String suffix) {
        try (Stream<Path> found = Files.walk(root().resolve(directory))) {
            return found.filter(file -> file.toString().endsWith(suffix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the main Java sources of the published modules. Each of these modules has a file in {@code api}. */
    public static List<Path> publishedSources() {
        return files("api", ".txt").stream()
                .map(file -> file.getFileName().toString().replace(".txt", ""))
                .sorted()
                .flatMap(module -> files(module + "/src/main/java", ".java").stream())
                .toList();
    }

    /** Returns the Java sources of all tests, including the suites of the test kit. */
    public static List<Path> testSources() {
        try (Stream<Path> modules = Files.list(root())) {
            return Stream.concat(
                            modules.map(module -> module.resolve("src/test/java")),
                            Stream.of(root().resolve("sync-test-kit/src")))
                    .filter(Files::isDirectory)
                    .flatMap(sources -> files(sources.toString(), ".java").stream())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Compares a generated section of a document with the expected text. With {@link #WRITE}, updates the section
     * instead.
     *
     * @param path the document, relative to the root
     * @param name identifies the section between the comments {@code name} and {@code end of name}
     */
    public static void compare(String path, String name, String expected) {
        String document = read(path);
        String begin = "<!-- " + name + " -->\n";
        String end = "<!-- end of " + name + " -->";
        int from = document.indexOf(begin);
        int to = document.indexOf(end);
        if (from < 0 || to < from) {
            throw new AssertionError(path + " has no generated section '" + name + "'");
        }
        String updated = document.substring(0, from + begin.length()) + expected + document.substring(to);
        if (updated.equals(document)) {
            return;
        }
        if (!isWriting()) {
            throw new AssertionError(path + ": the generated section '" + name + "' differs from the code; " + WRITE
                    + " updates it. Expected:\n" + expected);
        }
        try {
            Files.writeString(root().resolve(path), updated);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
