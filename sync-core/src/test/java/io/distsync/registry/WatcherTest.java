package io.distsync.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.NothingLeftBehind;
import io.distsync.internal.recipe.Callbacks;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class WatcherTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final Callbacks callbacks = new Callbacks("distsync-test-callback");
    private final List<Watcher<String>> all = new CopyOnWriteArrayList<>();
    private final List<String> delivered = new CopyOnWriteArrayList<>();
    private volatile String newest = "a";

    @AfterEach
    void close() {
        callbacks.close();
    }

    private Watcher<String> watch(BiConsumer<String, String> listener) {
        return new Watcher<>(callbacks, "", () -> newest, listener, all).start();
    }

    private void change(String to) {
        newest = to;
        all.forEach(Watcher::wake);
    }

    private void awaitDelivered(String... pairs) {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(delivered).containsExactly(pairs));
    }

    @Test
    void changesDuringACallAreCoalesced() {
        CountDownLatch gate = new CountDownLatch(1);
        Watcher<String> watcher = watch((before, after) -> {
            delivered.add(before + ">" + after);
            awaitQuietly(gate);
        });
        awaitDelivered(">a");
        change("b");
        change("c");
        change("d");
        gate.countDown();
        awaitDelivered(">a", "a>d");
        watcher.close();
        assertThat(all).isEmpty();
    }

    @Test
    void listenerThatThrowsAnErrorReceivesTheNextChange() {
        Watcher<String> watcher = watch((before, after) -> {
            delivered.add(before + ">" + after);
            throw new AssertionError("thrown by the listener");
        });
        awaitDelivered(">a");
        change("b");
        awaitDelivered(">a", "a>b");
        watcher.close();
    }

    @Test
    void listenerMayCloseItsOwnSubscription() {
        AtomicReference<Watcher<String>> self = new AtomicReference<>();
        CountDownLatch known = new CountDownLatch(1);
        self.set(watch((before, after) -> {
            awaitQuietly(known);
            Objects.requireNonNull(self.get()).close();
            delivered.add(after);
        }));
        known.countDown();
        awaitDelivered("a");
        change("b");
        assertThat(all).isEmpty();
        assertThat(delivered).containsExactly("a");
    }

    @Test
    void closeWaitsForTheRunningCall() {
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch gate = new CountDownLatch(1);
        Watcher<String> watcher = watch((before, after) -> {
            called.countDown();
            awaitQuietly(gate);
            delivered.add(after);
        });
        awaitQuietly(called);
        callbacks.run(gate::countDown);
        watcher.close();
        assertThat(delivered).containsExactly("a");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
