package io.distsync;

import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.AbsentStateException;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the updates that return the previous value. */
abstract class GetAndUpdateConformance {

    abstract Nodes nodes();

    /** A value that a function changes in place. */
    static final class Basket {
        public List<String> items = new ArrayList<>();
    }

    @Test
    @DisplayName("S49: getAndUpdate returns the input of the last run with its version, and shows absence")
    @Representative
    void returnsTheInputOfTheLastRun() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        DistributedSync<Counter> entry = node.map(topic).sync("key");

        assertThat(entry.getAndUpdate(counter -> counter.plus(1)))
                .isEqualTo(new Versioned<>(Counter.ZERO, Version.ABSENT, false));
        Gate gate = nodes().occupy(node, topic, "key");
        var afterConflict = entry.getAndUpdateAsync(counter -> counter.plus(1));
        Version rival = nodes().rival(topic, "key", Counter.of(10));
        gate.open();

        assertThat(join(afterConflict)).isEqualTo(new Versioned<>(Counter.of(10), rival, true));
        assertThat(entry.get()).isEqualTo(Counter.of(11));
        assertThat(entry.getAndUpdate(counter -> counter)).isEqualTo(entry.versioned());
        assertThatThrownBy(() -> node.map(nodes().uninitialised()).getAndUpdate("key", counter -> counter))
                .isInstanceOf(AbsentStateException.class);
    }

    @Test
    @DisplayName("S49: getAndUpdate returns what an earlier write of its batch has left")
    void seesTheWritesOfItsBatch() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        held.hold(topic, "key");
        var put = map.putAsync("key", Counter.of(5));
        var afterPut = map.getAndUpdateAsync("key", counter -> counter.plus(1));
        var removed = map.removeAsync("key");
        var afterRemoval = map.getAndUpdateAsync("key", counter -> counter.plus(1));
        held.release(topic, "key");

        assertThat(join(afterPut)).isEqualTo(join(put));
        assertThat(join(removed)).isTrue();
        assertThat(join(afterRemoval).present()).isFalse();
        assertThat(join(afterRemoval).value()).isEqualTo(Counter.ZERO);
    }

    @Test
    @DisplayName(
            "S49: in a conflated topic, the previous value does not carry the version of the value that has replaced it")
    void conflatedInputHasAnOlderVersion() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        Topic<Counter> topic = nodes().counters().withConflation();
        SyncMap<Counter> map = node.map(topic);
        held.hold(topic, "key");
        var first = map.getAndUpdateAsync("key", counter -> counter.plus(1));
        var second = map.getAndUpdateAsync("key", counter -> counter.plus(1));
        held.release(topic, "key");

        assertThat(join(first).value()).isEqualTo(Counter.ZERO);
        assertThat(join(second).value()).isEqualTo(Counter.of(1));
        assertThat(join(second).present()).isTrue();
        assertThat(map.compareAndSet("key", join(second).version(), Counter.ZERO)
                        .isCommitted())
                .isFalse();
    }

    @Test
    @DisplayName("S49: the result lacks the changes that the function has made in place")
    void mutableInputIsReturnedUnchanged() {
        AtomicInteger created = new AtomicInteger();
        Topic<Basket> topic = Topic.of(nodes().newName(), Basket.class)
                .withInitial(() -> adding("gift " + created.incrementAndGet()).apply(new Basket()));
        SyncMap<Basket> map = nodes().open().map(topic);

        Versioned<Basket> absent = map.getAndUpdate("key", adding("tea"));
        Versioned<Basket> stored = map.getAndUpdate("key", adding("milk"));

        assertThat(absent.value().items).hasSize(1);
        String gift = absent.value().items.get(0);
        assertThat(stored.value().items).containsExactly(gift, "tea");
        assertThat(map.get("key").orElseThrow().value().items).containsExactly(gift, "tea", "milk");
    }

    private static UnaryOperator<Basket> adding(String item) {
        return basket -> {
            basket.items.add(item);
            return basket;
        };
    }

    @Test
    @DisplayName("S49: of concurrent callers on several nodes, exactly one receives each value")
    void eachValueIsClaimedOnce() {
        Topic<Counter> topic = nodes().counters();
        List<SyncService> services = List.of(nodes().open(), nodes().open());
        Queue<Long> claimed = new ConcurrentLinkedQueue<>();

        Together.run(6, thread -> {
            SyncMap<Counter> map = services.get(thread % 2).map(topic);
            for (int i = 0; i < 5; i++) {
                claimed.add(map.getAndUpdate("key", counter -> counter.plus(1))
                        .value()
                        .value());
            }
        });

        assertThat(claimed)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, 30).boxed().toList());
    }
}
