package io.distsync.internal.write;

import io.distsync.backend.Payload;
import io.distsync.internal.context.RequestWindow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the bytes that the blocking functions of a node hold in entries and results. Each topic may have one function beyond the bound, so
 * that a function can update another topic. Thread-safe.
 */
final class FunctionMemory {

    /** A smaller value takes less than the thread of its caller. */
    private static final int MIN_COUNTED_BYTES = 4 << 10;

    /** The entry and the result, each as bytes and as an object. */
    private static final int COPIES = 4;

    /** The call of a function. */
    interface User {

        boolean isDone();

        boolean hasRun();

        /** Returns the size of the largest entry or result so far. */
        long largestValue();

        void noteValue(long bytes);
    }

    private final @Nullable RequestWindow window;

    // The monitor guards these fields. The maps are allocated for the first large value.
    private Map<User, Long> held = Map.of();
    private Map<User, CompletableFuture<Void>> waiting = Map.of();
    private long heldBytes;

    private volatile boolean isUsed;

    /** The size of the larger recent values of the topic, or 0 if they are small. */
    private volatile long typicalBytes;

    /** @param window {@code null} if values are not encoded, or belong to a transaction */
    FunctionMemory(@Nullable RequestWindow window) {
        this.window = window;
    }

    static long sizeOf(@Nullable Payload value) {
        return value == null ? 0 : Math.max(0, value.knownSize());
    }

    /** Reserves the expected size of the function's values. Returns {@code null}, or a future after which to request again. */
    @Nullable
    CompletableFuture<?> request(User function) {
        if (expectedBytes(function) < MIN_COUNTED_BYTES) {
            return null;
        }
        synchronized (this) {
            if (held.containsKey(function) || (waiting.isEmpty() && tryReserve(function, expectedBytes(function)))) {
                return null;
            }
            return function.isDone() ? null : waiting.computeIfAbsent(function, absent -> new CompletableFuture<>());
        }
    }

    /** Works like {@link #request}, but does not wait. */
    boolean tryRequest(User function) {
        if (expectedBytes(function) < MIN_COUNTED_BYTES) {
            return true;
        }
        synchronized (this) {
            return waiting.isEmpty() && tryReserve(function, expectedBytes(function));
        }
    }

    private long expectedBytes(User function) {
        return function.largestValue() > 0 && function.hasRun()
                ? function.largestValue()
                : Math.max(function.largestValue(), typicalBytes);
    }

    /** Adjusts the reservation to the entries or the result. Returns {@code false} if the function must drop them and request again. */
    boolean tryHold(User function, long bytes) {
        if (window == null || (bytes < MIN_COUNTED_BYTES && typicalBytes == 0)) {
            return true;
        }
        function.noteValue(bytes);
        synchronized (this) {
            long decayed = typicalBytes - typicalBytes / 8;
            typicalBytes = Math.max(bytes, decayed) < MIN_COUNTED_BYTES ? 0 : Math.max(bytes, decayed);
            if (bytes < MIN_COUNTED_BYTES || tryReserve(function, bytes)) {
                return true;
            }
        }
        release(function);
        return false;
    }

    private boolean tryReserve(User function, long valueBytes) {
        if (!isUsed) {
            held = new HashMap<>();
            waiting = new LinkedHashMap<>();
            isUsed = true; // before isDone(), so that release() cannot miss the reservation
        }
        long own = held.getOrDefault(function, 0L);
        long more = COPIES * valueBytes - own;
        if (more <= 0 || function.isDone()) {
            return true;
        }
        if (!Objects.requireNonNull(window).values().tryAddRunning(more, heldBytes == own)) {
            return false;
        }
        held.put(function, own + more);
        heldBytes += more;
        return true;
    }

    synchronized boolean isHeldBy(User function) {
        return held.containsKey(function);
    }

    /** Ends the reservation or the wait of the function, and serves the waiting ones in their order. */
    void release(User function) {
        if (!isUsed) {
            return;
        }
        List<CompletableFuture<Void>> served = new ArrayList<>(0);
        synchronized (this) {
            CompletableFuture<Void> own = waiting.remove(function);
            if (own != null) {
                served.add(own); // Its batch requests again.
            }
            long bytes = Objects.requireNonNullElse(held.remove(function), 0L);
            heldBytes -= bytes;
            Objects.requireNonNull(window).values().removeRunning(bytes);
            for (var all = waiting.entrySet().iterator(); all.hasNext(); all.remove()) {
                var next = all.next();
                if (!tryReserve(next.getKey(), expectedBytes(next.getKey()))) {
                    break;
                }
                served.add(next.getValue());
            }
        }
        served.forEach(room -> room.complete(null));
    }
}
