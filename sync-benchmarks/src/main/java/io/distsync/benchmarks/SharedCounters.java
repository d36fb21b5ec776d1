package io.distsync.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * One counter per lock, in a memory-mapped file that several processes share. The counters are deliberately
 * unsynchronized, so a violation of mutual exclusion eventually loses an increment.
 */
final class SharedCounters implements AutoCloseable {

    private final Path file;
    private final MappedByteBuffer counters;

    private SharedCounters(Path file, int counters) throws IOException {
        this.file = file;
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
            this.counters = channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) counters * Long.BYTES);
        }
    }

    /** Creates a file with all counters at zero. */
    static SharedCounters create(int counters) {
        try {
            return new SharedCounters(Files.createTempFile("ledger-", null), counters);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Maps the file of another process, which remains responsible for deleting the file. */
    static SharedCounters open(Path file, int counters) {
        try {
            return new SharedCounters(file, counters);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path file() {
        return file;
    }

    /** Increments a counter. The caller must hold the corresponding lock. */
    void increment(int counter) {
        int at = counter * Long.BYTES;
        long read = counters.getLong(at);
        Thread.onSpinWait(); // widens the race window for a second holder
        counters.putLong(at, read + 1);
    }

    long sum() {
        long sum = 0;
        for (int at = 0; at < counters.capacity(); at += Long.BYTES) {
            sum += counters.getLong(at);
        }
        return sum;
    }

    @Override
    public void close() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
