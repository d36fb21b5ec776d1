package io.distsync.testsupport.postgres;

import io.distsync.testsupport.tier.Machine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A small {@code tmpfs} in a private mount namespace. A process holds the namespace until its standard input closes, so
 * the mount survives restarts of the server but not the JVM.
 */
final class SmallDisk implements AutoCloseable {

    private static final String MOUNT =
            "mount -t tmpfs -o size=256m,mode=755 tmpfs \"$0\" && echo mounted && read -r _";

    private final Path mountPoint;
    private final Process holder;

    /** Mounts the disk, or skips the test where that is not permitted. */
    SmallDisk(Path mountPoint) {
        Machine.assume(Programs.ROOT, "only root can mount a small disk");
        this.mountPoint = mountPoint;
        try {
            Files.createDirectory(mountPoint);
            holder = Programs.builder(
                            List.of("sh", "-c", "exec unshare -m sh -c \"$0\" \"$1\"", MOUNT, "" + mountPoint))
                    .start();
            String reply = holder.inputReader().readLine();
            Machine.assume("mounted".equals(reply), "cannot mount a small disk: " + reply);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a command that runs in the namespace. */
    List<String> enter(List<String> command) {
        return Stream.concat(Stream.of("nsenter", "--mount", "--target=" + holder.pid()), command.stream())
                .toList();
    }

    /** Returns the path under which processes outside the namespace reach a file of the disk. */
    Path fromOutside(Path file) {
        return Path.of("/proc/" + holder.pid() + "/root" + file);
    }

    void fill() {
        byte[] block = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(filler(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            if (filler().toFile().length() == 0) {
                throw new UncheckedIOException("cannot fill the disk", e);
            }
        }
    }

    void free() {
        Programs.delete(filler());
    }

    private Path filler() {
        return fromOutside(mountPoint.resolve("filler"));
    }

    @Override
    public void close() {
        holder.destroyForcibly().onExit().join();
    }
}
