package io.distsync.internal.recipe;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.backend.Subscription;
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
class ListenersTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final SyncService service = SyncService.local();
    private final RecipeRuntime runtime = RecipeRuntime.builder(service, "test").build();
    private final List<String> delivered = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private volatile String newest = "a";
    private Listeners<String> listeners = withBacklog(1);

    @AfterEach
    void close() {
        runtime.close();
        service.close();
    }

    private Listeners<String> withBacklog(int maxBacklog) {
        return new Listeners<>(runtime, () -> newest, maxBacklog, failures::add);
    }

    private Subscription watch(BiConsumer<String, String> listener) {
        return listeners.add("", listener);
    }

    private void change(String to) {
        newest = to;
        listeners.publish();
    }

    private void awaitDelivered(String... pairs) {
        eventually().untilAsserted(() -> assertThat(delivered).containsExactly(pairs));
    }

    @Test
    void changesDuringACallAreCoalesced() {
        CountDownLatch gate = new CountDownLatch(1);
        Subscription watcher = watch((before, after) -> {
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
    }

    @Test
    void laggingListenerSkipsTheOldestValues() {
        listeners = withBacklog(3);
        CountDownLatch gate = new CountDownLatch(1);
        watch((before, after) -> {
            delivered.add(before + ">" + after);
            awaitQuietly(gate);
        });
        awaitDelivered(">a");
        List.of("b", "c", "d", "e", "f").forEach(this::change);
        gate.countDown();
        awaitDelivered(">a", "a>d", "d>e", "e>f");
    }

    @Test
    void sameObjectIsNotDeliveredTwiceInARow() {
        listeners = withBacklog(3);
        watch((before, after) -> delivered.add(after));
        listeners.publish();
        change("b");
        awaitDelivered("a", "b");
    }

    @Test
    void listenerThatThrowsAnErrorReceivesTheNextChange() {
        Subscription watcher = watch((before, after) -> {
            delivered.add(before + ">" + after);
            throw new AssertionError("thrown by the listener");
        });
        awaitDelivered(">a");
        change("b");
        awaitDelivered(">a", "a>b");
        assertThat(failures).first().isInstanceOf(AssertionError.class);
        watcher.close();
    }

    @Test
    void listenerMayCloseItsOwnSubscription() {
        AtomicReference<Subscription> self = new AtomicReference<>();
        CountDownLatch known = new CountDownLatch(1);
        self.set(watch((before, after) -> {
            awaitQuietly(known);
            Objects.requireNonNull(self.get()).close();
            delivered.add(after);
        }));
        known.countDown();
        awaitDelivered("a");
        change("b");
        assertThat(delivered).containsExactly("a");
    }

    @Test
    void closeWaitsForTheRunningCall() {
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch gate = new CountDownLatch(1);
        Subscription watcher = watch((before, after) -> {
            called.countDown();
            awaitQuietly(gate);
            delivered.add(after);
        });
        awaitQuietly(called);
        runtime.callbacks().execute(gate::countDown);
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
