package io.distsync.boot.autoconfigure.method;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the work that a shutdown or a hand-over waits for. Thread-safe. */
public final class RunningWork {

    private final Map<Object, CompletableFuture<?>> running = new ConcurrentHashMap<>();

    /** Tracks work until the given future completes. The future must not fail. */
    public void add(CompletableFuture<?> ended) {
        Object key = new Object();
        running.put(key, ended);
        var unused = ended.thenRun(() -> running.remove(key));
    }

    /** Returns a future that completes when the work that runs now has ended. Later work does not delay it. */
    public CompletableFuture<Void> whenEnded() {
        return CompletableFuture.allOf(running.values().toArray(CompletableFuture[]::new));
    }
}
