package io.distsync.testsupport.postgres;

import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.Consumer;

/** Keeps unpacked programs and initialized data directories for all test JVMs. */
final class PostgresCache {

    private PostgresCache() {}

    /** Returns a directory of the cache. One JVM fills it, and the others see it only when it is complete. */
    static synchronized Path get(String name, Consumer<Path> fill) {
        try {
            Path cache = directory();
            Path entry = cache.resolve(name);
            try (FileChannel lock = FileChannel.open(
                    cache.resolve(name + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                if (!Files.exists(entry)) {
                    Path partial = cache.resolve(name + ".partial");
                    Programs.delete(partial);
                    fill.accept(Files.createDirectory(partial));
                    Files.move(partial, entry, StandardCopyOption.ATOMIC_MOVE);
                }
            }
            return entry;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Root uses the temporary directory, because the servers' user may have no access to the repository. */
    private static Path directory() throws IOException {
        if (!Programs.ROOT) {
            return Files.createDirectories(Repository.root().resolve("sync-test-support/target/postgres/cache"));
        }
        Path cache = Files.createDirectories(Path.of(System.getProperty("java.io.tmpdir"), "distsync-postgres"));
        if (!Files.getAttribute(cache, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0)) {
            throw new IllegalStateException(cache + " belongs to another user");
        }
        return Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
