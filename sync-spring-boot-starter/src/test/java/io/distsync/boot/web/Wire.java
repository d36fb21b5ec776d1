package io.distsync.boot.web;

import io.distsync.internal.read.ViewReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Connects a tab with the protocol of a stream. The test's thread moves the bytes. */
final class Wire implements AutoCloseable {

    static final Duration KEEP_ALIVE = Duration.ofSeconds(15);

    final List<Throwable> failures = new ArrayList<>();
    final StreamProtocol protocol;

    private final ViewReader<?> reader;
    private final Tab tab;
    private long nanos;

    Wire(SyncStream<?> stream, Tab tab) {
        this(stream, tab, tab.disconnect(), JsonMapper.shared());
    }

    Wire(SyncStream<?> stream, Tab tab, @Nullable String lastEventId, JsonMapper mapper) {
        this.tab = tab;
        reader = stream.source().readers().get();
        reader.start(() -> false);
        protocol = new StreamProtocol(
                stream, reader, lastEventId, mapper::writeValueAsBytes, failures::add, KEEP_ALIVE, () -> nanos);
    }

    /** Moves the clock of the stream. */
    void advance(Duration time) {
        nanos += time.toNanos();
    }

    /** Moves one piece, and returns its size or -1. */
    int move() {
        byte[] piece = protocol.next();
        if (piece == null) {
            return -1;
        }
        tab.receive(piece, piece.length);
        return piece.length;
    }

    /** Moves all pieces, and returns the size of the largest. */
    int drain() {
        int largest = 0;
        for (int size = move(); size >= 0; size = move()) {
            largest = Math.max(largest, size);
        }
        return largest;
    }

    @Override
    public void close() {
        reader.close();
    }
}
