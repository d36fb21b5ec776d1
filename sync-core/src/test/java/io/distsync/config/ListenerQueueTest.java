package io.distsync.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.internal.recipe.Callbacks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ListenerQueueTest {

    private final Callbacks callbacks = new Callbacks("listener-queue-test");
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final List<Integer> seen = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        release.complete(true);
        callbacks.close();
    }

    @Test
    void laggingListenerSkipsTheOldestObjects() {
        ListenerQueue<Integer> queue = new ListenerQueue<>(
                value -> {
                    seen.add(value);
                    release.join();
                },
                callbacks);
        queue.add(0);
        awaitCall(0);

        IntStream.rangeClosed(1, 1_000).forEach(queue::add);
        release.complete(true);

        awaitCall(1_000);
        assertThat(seen).hasSize(1 + ListenerQueue.MAX_BACKLOG).isSorted();
    }

    private void awaitCall(int value) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> seen.contains(value));
    }
}
