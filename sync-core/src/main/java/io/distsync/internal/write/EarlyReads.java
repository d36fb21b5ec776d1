package io.distsync.internal.write;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the entry of a blocking update beside the commit in flight. If that is not possible or fails, its batch reads. Thread-safe. */
final class EarlyReads {

    /** Further callers share the read of a batch. */
    private static final int MAX_IN_FLIGHT = 4;

    private final List<String> keysInFlight = new ArrayList<>(0);

    /** Precedes the publication of the function. A holder reads in its batch (L22). */
    <T> void start(FunctionOperation<T, ?> function, CommitPlanner<T> planner, Throttle throttle) {
        String key = function.key();
        int generation = planner.cache().generation();
        if (function.grant() > 0 || function.keys().size() > 1 || !planner.needsRead(function) || !tryEnter(key)) {
            return;
        }
        FunctionMemory memory = function.client().functionMemory();
        if (!throttle.reads.hasRoomNow() || !memory.tryRequest(function)) {
            leave(key);
            return;
        }
        CompletableFuture<@Nullable Page> reply = CompletableFuture.completedFuture(Selection.keys(key))
                .thenCompose(function.client()::read)
                .handle((page, failure) -> {
                    leave(key);
                    return page != null
                                    && page.entries().stream()
                                            .allMatch(entry ->
                                                    memory.tryHold(function, FunctionMemory.sizeOf(entry.payload())))
                            ? page
                            : null;
                });
        function.setEarlyRead(new EarlyRead(generation, reply));
    }

    private synchronized boolean tryEnter(String key) {
        return keysInFlight.size() < MAX_IN_FLIGHT && !keysInFlight.contains(key) && keysInFlight.add(key);
    }

    private synchronized void leave(String key) {
        keysInFlight.remove(key);
    }
}
