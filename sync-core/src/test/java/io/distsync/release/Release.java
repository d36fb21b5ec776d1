package io.distsync.release;

import io.distsync.SyncService;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A release of the library that a process can run.
 *
 * @param library the jar or directory that contains the classes
 */
record Release(String name, Path library) {

    private static final String FOLDER = "/releases";
    private static final String PREFIX = "sync-core-";
    private static final String SUFFIX = ".jar";

    /** Returns the build under test. */
    static Release current() {
        return new Release(
                "current",
                path(SyncService.class.getProtectionDomain().getCodeSource().getLocation()));
    }

    /** Returns every release whose jar is in the test resources, sorted by name. */
    static List<Release> published() {
        URL folder = Objects.requireNonNull(Release.class.getResource(FOLDER), "no folder of released jars");
        try (Stream<Path> files = Files.list(path(folder))) {
            return files.filter(file -> file.getFileName().toString().endsWith(SUFFIX))
                    .sorted()
                    .map(Release::of)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Release of(Path jar) {
        String name = jar.getFileName().toString();
        return new Release(name.substring(PREFIX.length(), name.length() - SUFFIX.length()), jar);
    }

    /** Returns the class path of this process with the current build replaced by this release. */
    String classPath() {
        Path current = current().library();
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).equals(current) ? library.toString() : entry)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static Path path(URL location) {
        try {
            return Path.of(new URI(location.toString()));
        } catch (URISyntaxException e) {
            throw new IllegalStateException(location + " is not a file", e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
