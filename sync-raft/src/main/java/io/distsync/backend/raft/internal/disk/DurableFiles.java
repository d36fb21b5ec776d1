package io.distsync.backend.raft.internal.disk;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** File operations whose result survives a power failure. */
final class DurableFiles {

    private DurableFiles() {}

    /** Replaces the content of a file atomically. */
    static void write(Path target, byte[] content) throws IOException {
        publish(Files.write(target.resolveSibling(target.getFileName() + ".tmp"), content), target);
    }

    /** Forces a file to disk and renames it atomically. */
    static void publish(Path temporary, Path target) throws IOException {
        force(temporary);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        force(requireNonNull(target.getParent()));
    }

    /** Forces a directory and its content to disk. */
    static void forceAll(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                force(path);
            }
        }
    }

    static void force(Path path) throws IOException {
        boolean directory = Files.isDirectory(path);
        if (directory && File.separatorChar == '\\') {
            return; // Windows cannot open a directory
        }
        try (FileChannel channel =
                FileChannel.open(path, directory ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Returns the children of a directory, which may be missing. */
    static List<Path> list(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }
}
