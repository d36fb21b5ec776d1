package io.distsync.testsupport.redis;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A kill can cut off the commands of a script. Redis 7.0 keeps the first ones in its file, and applies them at its second restart. */
final class AppendOnlyFiles {

    private static final int TAIL_BYTES = 4 << 20;

    private AppendOnlyFiles() {}

    /** Removes an incomplete transaction from the end of each file in the folder. */
    static void repair(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".aof")).toList()) {
                truncate(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void truncate(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            byte[] bytes = new byte[(int) Math.min(file.length(), TAIL_BYTES)];
            long start = file.length() - bytes.length;
            file.seek(start);
            file.readFully(bytes);
            String tail = new String(bytes, StandardCharsets.ISO_8859_1);
            int multi = tail.lastIndexOf("*1\r\n$5\r\nMULTI\r\n");
            if (multi > tail.lastIndexOf("*1\r\n$4\r\nEXEC\r\n")) {
                file.setLength(start + multi);
            }
        }
    }
}
