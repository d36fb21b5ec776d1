package io.distsync.backend.jdbc.internal.connection;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Queues the reads of subscriptions, the inventory and backups, so that they leave half of the workers to other calls.
 * Thread-safe.
 */
public final class BackgroundReads {

    private final Lanes lanes = new Lanes();
    private final AtomicInteger count = new AtomicInteger();
    private final int width;

    public BackgroundReads(int workers) {
        this.width = Math.max(1, workers / 2);
    }

    /** Starts the read when its turn comes. The supplier must not throw. */
    public <R> CompletionStage<R> submit(Supplier<CompletionStage<R>> read) {
        return lanes.submit(Math.floorMod(count.getAndIncrement(), width), read);
    }
}
