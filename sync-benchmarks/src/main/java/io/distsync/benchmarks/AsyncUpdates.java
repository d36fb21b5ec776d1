package io.distsync.benchmarks;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Updates asynchronously. Each thread keeps a window of updates in flight and waits for the oldest when the window is
 * full.
 */
final class AsyncUpdates implements SharedState {

    /*
     * Threads. Each window is confined to its thread during the run. awaitPublished() is called only while no thread updates.
     */

    static final int WINDOW_SIZE = 10;

    private final OptimisticUpdate state;
    private final Queue<Queue<CompletableFuture<?>>> windows = new ConcurrentLinkedQueue<>();
    private final ThreadLocal<Queue<CompletableFuture<?>>> own = ThreadLocal.withInitial(() -> {
        Queue<CompletableFuture<?>> window = new ArrayDeque<>();
        windows.add(window);
        return window;
    });

    AsyncUpdates(OptimisticUpdate state) {
        this.state = state;
    }

    /** Starts an update. {@link #awaitPublished} waits for its completion. */
    @Override
    public void increment() {
        Queue<CompletableFuture<?>> window = own.get();
        if (window.size() == WINDOW_SIZE) {
            window.remove().join();
        }
        window.add(state.incrementAsync());
    }

    @Override
    public void awaitPublished(long updates) {
        for (Queue<CompletableFuture<?>> window : windows) {
            window.forEach(CompletableFuture::join);
            window.clear();
        }
    }

    @Override
    public void check(long updates) {
        state.check(updates);
    }

    @Override
    public void close() {
        state.close();
    }
}
