package io.distsync.backend.jdbc.internal.connection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the reads of subscriptions, the inventory and backups, so that they leave half of the workers to other calls.
 * Thread-safe.
 */
public final class BackgroundReads {

    private static final int MAX_GROUP = 64;

    private final Map<String, Group> waiting = new HashMap<>();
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

    /** Starts the read in one turn with other waiting reads of the topic, so that they can share a statement. */
    public <R> CompletionStage<R> submitTogether(String topic, Supplier<CompletionStage<R>> read) {
        Group group;
        CompletableFuture<R> reply;
        synchronized (waiting) {
            group = waiting.computeIfAbsent(topic, absent -> new Group(new CompletableFuture<>(), new ArrayList<>()));
            reply = group.turn().thenCompose(started -> read.get());
            group.replies().add(reply);
            if (group.replies().size() == MAX_GROUP) {
                waiting.remove(topic);
            }
            if (group.replies().size() > 1) {
                return reply;
            }
        }
        var unused = submit(() -> start(topic, group));
        return reply;
    }

    private CompletionStage<Void> start(String topic, Group group) {
        synchronized (waiting) {
            waiting.remove(topic, group);
        }
        group.turn().complete(null);
        return CompletableFuture.allOf(group.replies().toArray(CompletableFuture<?>[]::new));
    }

    private record Group(CompletableFuture<@Nullable Void> turn, List<CompletableFuture<?>> replies) {}
}
