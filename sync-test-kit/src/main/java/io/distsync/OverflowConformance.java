package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Recorder.assertConsecutive;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.TopicOptions;
import io.distsync.error.SkippedChangesException;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests that the buffer of a slow listener stays bounded and that an overflow causes a reset. */
abstract class OverflowConformance {

    private static final int SMALL_BUFFER = 256;

    abstract Nodes nodes();

    @Test
    @DisplayName("F9: a listener that overflows its buffer receives one reset for the skipped range, then resumes")
    @Representative
    void overflowCausesOneReset() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(SMALL_BUFFER));
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> slow = new Recorder<>(change -> gate.pass());
            Recorder<Counter> latest = new Recorder<>(change -> gate.pass());
            handle.onChange(Delivery.EVERY, slow);
            handle.onChange(Delivery.LATEST, latest);
            Versioned<Counter> first = node.send(topic, Counter.of(1));
            eventually()
                    .untilAsserted(
                            () -> assertThat(slow.calls() + latest.calls()).isEqualTo(2));
            for (int i = 2; i <= 3 * SMALL_BUFFER; i++) {
                node.send(topic, Counter.of(i));
            }
            nodes().awaitFeed(node, topic); // the buffer has overflowed
            gate.open();
            Versioned<Counter> last = node.send(topic, Counter.of(1_000));
            eventually().untilAsserted(() -> assertThat(slow.resets()).hasSize(1));
            Recorder.Reset<Counter> reset = slow.resets().get(0);
            Version lastBeforeReset = slow.changes().stream()
                    .map(Versioned::version)
                    .filter(version -> !version.isNewerThan(reset.from()))
                    .reduce(first.version(), (a, b) -> b);
            assertThat(reset.from()).as("the last delivered version").isEqualTo(lastBeforeReset);
            assertThat(reset.to().isNewerThan(reset.from())).isTrue();
            assertThat(reset.current().version()).isEqualTo(reset.to());
            eventually().untilAsserted(() -> assertThat(lastDelivered(slow)).isEqualTo(last.version()));
            List<Versioned<Counter>> afterwards = slow.changes().stream()
                    .filter(change -> change.version().isNewerThan(reset.to()))
                    .toList();
            assertConsecutive(afterwards);
            assertThat(slow.resets()).hasSize(1);
            eventually().untilAsserted(() -> assertThat(latest.values()).endsWith(Counter.of(1_000)));
            assertThat(latest.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("F9: a listener without onReset receives the current state after an overflow")
    void overflowWithoutOnResetDeliversTheCurrentState() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(SMALL_BUFFER));
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            List<Long> seen = new CopyOnWriteArrayList<>();
            handle.onChange(change -> {
                seen.add(change.value().value());
                gate.pass();
            });
            for (int i = 1; i <= 3 * SMALL_BUFFER; i++) {
                node.send(topic, Counter.of(i));
            }
            gate.open();
            eventually().untilAsserted(() -> assertThat(seen).last().isEqualTo(3L * SMALL_BUFFER));
            assertThat(seen).isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    @DisplayName("F19: the buffer of a reader that is slower than the writers stays bounded")
    void bufferOfASlowReaderIsBounded() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(SMALL_BUFFER));
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> stuck = new Recorder<>(change -> gate.pass());
            FlowRecorder<Counter> lowDemand = new FlowRecorder<>(1);
            Recorder<Counter> quick = new Recorder<>();
            handle.onChange(Delivery.EVERY, stuck);
            handle.onChange(Delivery.EVERY, quick);
            handle.publisher().subscribe(lowDemand);
            node.send(topic, Counter.ZERO);
            eventually().untilAsserted(() -> assertThat(lowDemand.items).hasSize(1)); // before its buffer overflows
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = 1; i <= 5_000; i++) {
                sent.add(node.sendAsync(topic, Counter.of(i)));
                if (i % 500 == 0) {
                    node.send(topic, Counter.of(i));
                }
            }
            sent.forEach(Nodes::join);
            eventually()
                    .untilAsserted(
                            () -> assertThat(lastDelivered(quick)).isEqualTo(nodes().head(topic))); // the feed may lag
            gate.open();
            eventually().untilAsserted(() -> assertThat(lastDelivered(stuck)).isEqualTo(nodes().head(topic)));
            assertThat(stuck.changes()).hasSizeLessThan(1_000);
            assertThat(lowDemand.items).hasSize(1);
            lowDemand.request(10_000);
            eventually()
                    .untilAsserted(
                            () -> assertThat(lowDemand.failure.get()).isInstanceOf(SkippedChangesException.class));
            assertThat(lowDemand.items).hasSizeLessThanOrEqualTo(SMALL_BUFFER + 2);
            assertConsecutive(lowDemand.items);
        }
    }

    @Test
    @DisplayName("F19: states that every listener has received can be garbage collected")
    void deliveredStatesAreReleased() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withRetention(TopicOptions.Retention.changes(256));
        List<WeakReference<Counter>> delivered = new CopyOnWriteArrayList<>();
        AtomicInteger deliveredToSecond = new AtomicInteger();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            handle.onChange(change -> delivered.add(new WeakReference<>(change.value())));
            handle.onChange(change -> deliveredToSecond.incrementAndGet());
            // A longer burst could leave the log before a feed that polls has read it.
            for (int written : List.of(225, 450, 675, 900)) {
                nodes().rivalBurst(topic, 225, written);
                eventually().untilAsserted(() -> assertThat(delivered).hasSize(written));
            }
            eventually().untilAsserted(() -> assertThat(deliveredToSecond).hasValue(900));
            eventually().untilAsserted(() -> {
                System.gc();
                assertThat(delivered.subList(0, 300)) // an in-process log may still hold the later states
                        .extracting(WeakReference::get)
                        .containsOnlyNulls();
            });
        }
    }

    private static Version lastDelivered(Recorder<?> listener) {
        Version last = Version.ABSENT;
        for (Versioned<?> change : listener.changes()) {
            last = change.version().isNewerThan(last) ? change.version() : last;
        }
        for (Recorder.Reset<?> reset : listener.resets()) {
            Version delivered = reset.current().version();
            last = delivered.isNewerThan(last) ? delivered : last;
        }
        return last;
    }
}
