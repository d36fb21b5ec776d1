package io.distsync.benchmarks;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Updates asynchronously. Each thread keeps a window of updates in flight and waits for the oldest when the window is
 * full.
 */
final class UpdatesUnderWay implements SharedState {

    /*
     * Threads. Each window is confined to its thread during the run. settle() is called only while no thread updates.
     */

    static final int OF_A_THREAD = 10;

    private final OptimisticUpdate state;
    private final Queue<Queue<CompletableFuture<?>>> windows = new ConcurrentLinkedQueue<>();
    private final ThreadLocal<Queue<CompletableFuture<?>>> own = ThreadLocal.withInitial(() -> {
        Queue<CompletableFuture<?>> window = new ArrayDeque<>();
        windows.add(window);
        return window;
    });

    UpdatesUnderWay(OptimisticUpdate state) {
        this.state = state;
    }

    /** Starts an update. {@link #settle} waits for its completion. */
    @Override
    public void increment() {
        Queue<CompletableFuture<?>> window = own.get();
        if (window.size() == OF_A_THREAD) {
            window.remove().join();
        }
        window.add(state.incrementAsync());
    }

    @Override
    public void settle(long updates) {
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
