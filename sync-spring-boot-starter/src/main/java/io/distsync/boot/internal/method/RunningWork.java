package io.distsync.boot.internal.method;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the work that a shutdown or a hand-over waits for. Thread-safe. */
@SuppressWarnings("CollectionUndefinedEquality") // a future stands for its work by identity
public final class RunningWork {

    /** The end of each piece of work, and the thread that runs it unless it is asynchronous. */
    private final Map<CompletableFuture<?>, Optional<Thread>> running = new ConcurrentHashMap<>();

    /** Tracks work of the current thread until the given future completes. The future must not fail. */
    public void add(CompletableFuture<?> ended) {
        running.put(ended, Optional.of(Thread.currentThread()));
        var unused = ended.thenRun(() -> running.remove(ended));
    }

    /** Records that the work continues without its thread. */
    public void detach(CompletableFuture<?> ended) {
        running.replace(ended, Optional.empty());
    }

    /** Forgets the work of the current thread. A job that closes the application would otherwise wait for itself. */
    public void forgetOwn() {
        running.values().removeIf(Optional.of(Thread.currentThread())::equals);
    }

    /** Returns a future that completes when the work that runs now has ended. Later work does not delay it. */
    public CompletableFuture<Void> whenEnded() {
        return CompletableFuture.allOf(running.keySet().toArray(CompletableFuture[]::new));
    }
}
