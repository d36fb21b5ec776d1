package io.distsync.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Measures directories while a server changes them. */
final class DiskUse {

    private DiskUse() {}

    /** Returns the size of the selected files in and below the directory. A file that has just vanished counts as 0. */
    static long bytes(Path directory, Predicate<Path> selected) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.mapToLong(file -> Files.isDirectory(file)
                            ? bytes(file, selected)
                            : selected.test(file) ? file.toFile().length() : 0)
                    .sum();
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
