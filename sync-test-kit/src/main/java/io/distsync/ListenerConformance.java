package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.listeners;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests listeners that throw, block or are closed. */
abstract class ListenerConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("F7: a listener that throws an exception or an Error still receives every later change")
    @Representative
    void throwingListenerReceivesLaterChanges() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            AtomicBoolean first = new AtomicBoolean(true);
            RuntimeException problem = new IllegalStateException("listener");
            AssertionError error = new AssertionError("listener");
            Recorder<Counter> once = new Recorder<>(change -> {
                if (first.getAndSet(false)) {
                    throw problem;
                }
            });
            Recorder<Counter> always = new Recorder<>(change -> {
                throw problem;
            });
            Recorder<Counter> withError = new Recorder<>(change -> {
                throw error;
            });
            Recorder<Counter> healthy = new Recorder<>();
            List<Recorder<Counter>> all = List.of(once, always, withError, healthy);
            all.forEach(listener -> handle.onChange(Delivery.EVERY, listener));
            handle.onChange(Delivery.EVERY, new AlwaysThrowingListener());
            for (int i = 1; i <= 10; i++) {
                node.send(topic, Counter.of(i));
            }
            for (Recorder<Counter> listener : all) {
                eventually().untilAsserted(() -> assertThat(listener.changes()).hasSize(10));
            }
            eventually()
                    .untilAsserted(() -> assertThat(always.errors()).hasSize(10).allMatch(e -> e == problem));
            eventually()
                    .untilAsserted(
                            () -> assertThat(withError.errors()).hasSize(10).allMatch(e -> e == error));
            assertThat(once.errors()).containsExactly(problem);
            assertThat(healthy.errors()).isEmpty();
            eventually()
                    .untilAsserted(() -> assertThat(listeners(node))
                            .extracting(SyncStatus.ListenerStatus::failed)
                            .containsExactlyInAnyOrder(1L, 10L, 10L, 0L, 10L));
        }
    }

    @Test
    @DisplayName("F8: blocked listeners do not delay other listeners, other topics or updates")
    void blockedListenersAreIsolated() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Topic<Counter> other = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic);
                DistributedSync<Counter> otherHandle = node.sync(other)) {
            awaitCurrent(handle);
            awaitCurrent(otherHandle);
            List<Recorder<Counter>> blocked = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                Recorder<Counter> listener = new Recorder<>(change -> gate.pass());
                blocked.add(listener);
                handle.onChange(i % 2 == 0 ? Delivery.EVERY : Delivery.LATEST, listener);
            }
            node.send(topic, Counter.of(1));
            eventually()
                    .untilAsserted(() -> assertThat(blocked)
                            .allSatisfy(listener -> assertThat(listener.calls()).isEqualTo(1)));

            Recorder<Counter> sibling = new Recorder<>();
            Recorder<Counter> otherTopicListener = new Recorder<>();
            handle.onChange(Delivery.EVERY, sibling);
            otherHandle.onChange(Delivery.EVERY, otherTopicListener);
            for (int i = 2; i <= 20; i++) {
                node.send(topic, Counter.of(i));
                node.send(other, Counter.of(i));
            }
            eventually().untilAsserted(() -> assertThat(sibling.values()).hasSize(20));
            eventually()
                    .untilAsserted(() -> assertThat(otherTopicListener.values()).hasSize(19));
            assertThat(handle.get()).isEqualTo(Counter.of(20));

            gate.open();
            for (int i = 0; i < blocked.size(); i++) {
                Recorder<Counter> listener = blocked.get(i);
                int index = i;
                eventually().untilAsserted(() -> assertThat(listener.values()).endsWith(Counter.of(20)));
                assertThat(listener.changes()).hasSize(index % 2 == 0 ? 20 : 2);
            }
        }
    }

    @Test
    @DisplayName("F10: a listener may remove itself or another listener inside its callback")
    void listenerRemovesItself() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            for (Delivery delivery : Delivery.values()) {
                List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
                Gate subscribed = nodes().gate();
                Recorder<Counter> removed = new Recorder<>();
                Recorder<Counter> remover = new Recorder<>(change -> {
                    subscribed.pass();
                    subscriptions.forEach(Subscription::close);
                });
                Recorder<Counter> remaining = new Recorder<>();
                subscriptions.add(handle.onChange(delivery, removed));
                subscriptions.add(handle.onChange(delivery, remover));
                Subscription watching = handle.onChange(Delivery.EVERY, remaining);
                subscribed.open();
                for (int i = 0; i < 10; i++) {
                    node.optimisticUpdate(topic, state -> state.plus(1));
                }
                Counter now = handle.get();
                eventually().untilAsserted(() -> assertThat(remaining.values()).endsWith(now));
                eventually().untilAsserted(() -> assertThat(listeners(node)).hasSize(1));
                assertThat(remover.calls()).isEqualTo(1);
                watching.close();
            }
        }
    }

    @Test
    @DisplayName("F10: a listener may close its handle inside its own callback")
    void listenerClosesItsHandle() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        DistributedSync<Counter> handle = node.sync(topic);
        Recorder<Counter> listener = new Recorder<>(change -> handle.close());
        handle.onChange(Delivery.EVERY, listener);
        for (int i = 1; i <= 10; i++) {
            node.send(topic, Counter.of(i));
        }
        eventually()
                .untilAsserted(() -> assertThat(node.status().followedTopics()).isZero());
        assertThat(listener.calls()).isEqualTo(1);
    }

    @Test
    @DisplayName("F11: close waits for a running callback, and no callback starts afterwards")
    void noCallbackAfterClose() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        for (Ending ending : Ending.values()) {
            for (Delivery delivery : Delivery.values()) {
                DistributedSync<Counter> handle = node.sync(topic);
                Gate inside = nodes().gate();
                AtomicBoolean finished = new AtomicBoolean();
                Recorder<Counter> listener = new Recorder<>(change -> {
                    inside.pass();
                    finished.set(true);
                });
                Subscription subscription = handle.onChange(delivery, listener);
                node.optimisticUpdate(topic, state -> state.plus(1));
                inside.awaitArrival();
                Together.Running<Boolean> closing = Together.start("closing", () -> {
                    ending.end(handle, subscription);
                    return finished.get();
                });
                eventually()
                        .untilAsserted(() -> assertThat(closing.thread().getState())
                                .isIn(Thread.State.WAITING, Thread.State.TIMED_WAITING, Thread.State.BLOCKED));
                inside.open();
                assertThat(closing.result())
                        .as("the callback had ended when close returned")
                        .isTrue();
                int calls = listener.calls();
                for (int i = 0; i < 5; i++) {
                    node.optimisticUpdate(topic, state -> state.plus(1));
                }
                handle.close();
                assertThat(listener.calls()).isEqualTo(calls);
            }
        }
    }

    @Test
    @DisplayName("F11: no callback starts after close returns, even during continuous writes")
    void noCallbackAfterCloseDuringWrites() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        AtomicBoolean stop = new AtomicBoolean();
        Together.Running<?> writer = Together.start("writer", () -> {
            while (!stop.get()) {
                node.optimisticUpdate(topic, state -> state.plus(1));
            }
            return null;
        });
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            for (int i = 0; i < 200; i++) {
                AtomicBoolean closed = new AtomicBoolean();
                AtomicBoolean late = new AtomicBoolean();
                Subscription subscription = handle.onChange(change -> {
                    if (closed.get()) {
                        late.set(true);
                    }
                });
                Thread.onSpinWait();
                subscription.close();
                closed.set(true);
                assertThat(late).isFalse();
            }
        } finally {
            stop.set(true);
            writer.result();
        }
    }

    /** The ways to end a subscription. */
    private enum Ending {
        SUBSCRIPTION {
            @Override
            void end(DistributedSync<?> handle, Subscription subscription) {
                subscription.close();
            }
        },
        HANDLE {
            @Override
            void end(DistributedSync<?> handle, Subscription subscription) {
                handle.close();
            }
        };

        abstract void end(DistributedSync<?> handle, Subscription subscription);
    }

    private static final class AlwaysThrowingListener implements SyncListenerCallbacks<Counter> {

        @Override
        public void onChange(Versioned<Counter> state) throws Exception {
            throw new Exception("checked");
        }

        @Override
        public void onError(Throwable error) {
            throw new IllegalStateException("thrown by onError", error);
        }
    }
}
