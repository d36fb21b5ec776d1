package io.distsync.backend.local;

import io.distsync.backend.Turns;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The ordinary writers that precede the next transaction on their topic. They cannot block on its lock, so they would never find
 * the topic free between consecutive transactions. Thread-safe.
 */
final class WaitingWriters {

    /** @param id the sender of a commit, or the hash of a lease */
    private record Writer(String topic, long id) {}

    private final Map<Writer, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>(0);

    void add(String topic, long id) {
        waiting.putIfAbsent(new Writer(topic, id), new CompletableFuture<>());
    }

    void remove(String topic, long id) {
        CompletableFuture<Void> finished = waiting.isEmpty() ? null : waiting.remove(new Writer(topic, id));
        if (finished != null) {
            finished.complete(null);
        }
    }

    /** Waits for the present writers of the topic, and forgets those that do not finish in time. */
    void await(String topic) throws InterruptedException {
        Map<Writer, CompletableFuture<Void>> present = new HashMap<>(waiting);
        present.keySet().removeIf(writer -> !writer.topic().equals(topic));
        try {
            CompletableFuture.allOf(present.values().toArray(CompletableFuture<?>[]::new))
                    .get(Turns.PLACE_LIFETIME.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            present.forEach(waiting::remove);
        }
    }
}
