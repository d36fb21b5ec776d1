package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.Together.queue;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.error.NotAppliedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests that the function of a blocking update delays only the writes of its own key. */
abstract class SlowFunctionConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("S50: the functions of different keys run side by side")
    @Representative
    void functionsOfDifferentKeysOverlap() {
        int callers = 64;
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        List<Gate> gates = Stream.generate(nodes()::gate).limit(callers).toList();
        List<Together.Running<?>> running = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            String key = "key" + i;
            Gate gate = gates.get(i);
            running.add(Together.start(key, () -> map.update(key, behind(gate, "a"))));
        }

        gates.forEach(Gate::awaitArrival);
        assertThat(map.put("other", Counter.of(1)).present()).isTrue();
        gates.forEach(Gate::open);

        running.forEach(Together.Running::result);
        assertThat(map.asMap().values())
                .filteredOn(value -> value.note().equals("a"))
                .hasSize(callers);
    }

    @Test
    @DisplayName("S33, S50: another key proceeds while every kind of blocking write waits for a slow key, in its order")
    @Representative
    void otherKeyProceedsBesideWaitingWrites() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        map.put("slow", Counter.ZERO);
        Gate first = nodes().gate();
        Gate second = nodes().gate();
        List<Together.Running<?>> calls = new ArrayList<>();
        calls.add(Together.start("slow", () -> map.update("slow", behind(first, "a"))));
        first.awaitArrival();
        Together.Running<Versioned<Counter>> next = queue(() -> map.update("slow", value -> value.noting("b")));
        calls.add(queue(() -> map.put("slow", new Counter(0, "put"))));
        calls.add(queue(() -> run(() -> map.putAll(Map.of("slow", new Counter(0, "all"), "beside", Counter.ZERO)))));
        calls.add(queue(() -> run(map::clear)));
        calls.add(queue(() -> map.commit(commit -> commit.put("slow", new Counter(0, "commit")))));
        Together.Running<Versioned<Counter>> last = queue(() -> map.update("slow", behind(second, "c")));

        assertOtherKeyProceeds(map);
        assertThat(calls).noneMatch(call -> call.task().isDone());
        first.open();
        second.awaitArrival();
        assertOtherKeyProceeds(map);
        second.open();

        calls.forEach(Together.Running::result);
        assertThat(next.result().value().note()).isEqualTo("ab");
        assertThat(last.result().value().note()).isEqualTo("commitc");
    }

    @Test
    @DisplayName("S50: a function that runs again after a conflict delays no other key either")
    void repeatedRunDelaysNoOtherKey() {
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = nodes().open().map(topic);
        Gate first = nodes().gate();
        Gate again = nodes().gate();
        var slow = Together.start(
                "slow",
                () -> map.update(
                        "slow",
                        value -> behind(value.value() == 0 ? first : again, "a").apply(value)));
        first.awaitArrival();
        nodes().rival(topic, "slow", Counter.of(7));
        first.open();
        again.awaitArrival();

        assertOtherKeyProceeds(map);

        again.open();
        assertThat(slow.result().value()).isEqualTo(new Counter(7, "a"));
    }

    @Test
    @DisplayName(
            "S33: the writes without a function of one thread keep their order behind a slow function, and other calls proceed")
    void asynchronousWriteIsNotOvertaken() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        Gate gate = nodes().gate();
        var slow = Together.start("slow", () -> map.update("slow", behind(gate, "a")));
        gate.awaitArrival();
        assertOtherKeyProceeds(map);

        var follower = map.putAsync("slow", new Counter(0, "put"));
        var later = map.putAsync("third", Counter.of(1));
        assertThat(join(map.updateAsync("fourth", value -> value.plus(1))).value())
                .isEqualTo(Counter.of(1));
        assertThat(later).isNotDone();
        gate.open();

        assertThat(List.of(
                        slow.result().version(),
                        join(follower).version(),
                        join(later).version()))
                .isSorted();
    }

    @Test
    @DisplayName("S19, S50: a write that stops waiting for a slow function is not applied, and frees its other keys")
    void interruptedWriteLeavesTheLine() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        Gate gate = nodes().gate();
        var slow = Together.start("slow", () -> map.update("slow", behind(gate, "a")));
        gate.awaitArrival();
        var both = queue(() -> map.commit(commit -> commit.delete("slow").put("beside", Counter.of(1))));
        var behindBoth = queue(() -> map.update("beside", value -> value.plus(10)));

        both.interrupt();

        assertThat(both.failure()).isInstanceOf(NotAppliedException.class);
        assertThat(behindBoth.result().value()).isEqualTo(Counter.of(10));
        gate.open();
        assertThat(slow.result().value().note()).isEqualTo("a");
        eventually().until(() -> node.status().pendingUpdates() == 0);
    }

    @Test
    @DisplayName("S50: two functions can update other keys of each other's maps")
    void functionsUpdateEachOthersMaps() {
        SyncService node = nodes().open();
        List<SyncMap<Counter>> maps = List.of(node.map(nodes().counters()), node.map(nodes().counters()));
        List<Gate> inside = List.of(nodes().gate(), nodes().gate());
        inside.forEach(Gate::open);

        Together.run(
                2,
                own -> maps.get(own).update("outer", value -> {
                    inside.get(own).pass();
                    inside.get(1 - own).awaitArrival();
                    return maps.get(1 - own)
                            .update("inner", inner -> inner.plus(1))
                            .value();
                }));

        assertThat(maps).allSatisfy(map -> assertThat(map.asMap()).containsEntry("outer", Counter.of(1)));
    }

    private static void assertOtherKeyProceeds(SyncMap<Counter> map) {
        map.put("other", Counter.of(1));
        assertThat(map.update("other", value -> value.plus(1)).value()).isEqualTo(Counter.of(2));
    }

    private static UnaryOperator<Counter> behind(Gate gate, String note) {
        return value -> {
            gate.pass();
            return value.noting(note);
        };
    }

    private static boolean run(Runnable call) {
        call.run();
        return true;
    }
}
