package io.distsync.backend.raft.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the index of a log entry that the member has applied. A log that ends before that entry has lost
 * acknowledged entries, although its end looks like a write that never finished.
 *
 * <p>The mark trails the log, so it needs no {@code fsync}. A missing or torn mark proves nothing and counts as absent.
 */
public record AppliedMark(Path storage) {

    private static final Logger log = LoggerFactory.getLogger(AppliedMark.class);

    /** Returns the index, or -1. */
    public long read() throws IOException {
        byte[] bytes = Files.exists(file()) ? Files.readAllBytes(file()) : new byte[0];
        ByteBuffer content = ByteBuffer.wrap(bytes);
        return bytes.length == 2 * Long.BYTES && content.getLong(0) == ~content.getLong(Long.BYTES)
                ? content.getLong(0)
                : -1;
    }

    public void write(long index) {
        byte[] content = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(index)
                .putLong(~index)
                .array();
        try {
            Files.write(file(), content, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            log.debug("The mark keeps its earlier index", e);
        }
    }

    void delete() throws IOException {
        Files.deleteIfExists(file());
    }

    private Path file() {
        return storage.resolve("log-applied");
    }
}
