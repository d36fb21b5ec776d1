package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static io.distsync.Together.queue;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.DeadlineExceededException;
import io.distsync.internal.backend.SimulatedConnection;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests what a node does while its memory, or that of the store, is full. */
class BudgetTest extends ScriptedStoreTestBase {

    private static final Counter LARGE = new Counter(0, "x".repeat(12_000));

    @Test
    @DisplayName(
            "S69: the keys beside a slow function continue once the functions of another map have freed the memory")
    void otherKeysContinueWhenMemoryIsFree() {
        SyncService node = nodes.open();
        SyncMap<Counter> filling = node.map(nodes.counters());
        SyncMap<Counter> map = node.map(nodes.counters());
        List.of("a", "b", "c", "d").forEach(key -> filling.put(key, LARGE));
        List.of("slow", "other").forEach(key -> map.put(key, LARGE));
        nodes.budgetOf(node).setViewLimit(6 * 150_000);
        Gate slow = nodes.occupy(node, map.topic(), "slow");
        Gate fill = nodes.occupy(node, filling.topic(), "a", "b", "c", "d");
        var other = queue(() -> map.update("other", value -> value.plus(1)));
        assertThat(other.task()).isNotDone();

        fill.open();

        assertThat(other.result().value()).isEqualTo(LARGE.plus(1));
        slow.open();
    }

    @Test
    @DisplayName("S66: each kind of asynchronous call counts against the budget, with its arguments")
    void eachKindOfCallCounts() {
        String key = "k".repeat(1_000);
        List<Function<SyncMap<Counter>, CompletableFuture<?>>> kinds = List.of(
                map -> map.timeToLiveAsync(key),
                map -> map.getAsync(key),
                map -> map.readAsync(Selection.keys(key)),
                map -> map.removeAsync(key),
                map -> map.updateAsync(key, value -> value),
                map -> map.putAsync("key", new Counter(0, key)));
        for (var kind : kinds) {
            try (LocalSyncBackend store = LocalSyncBackend.create();
                    SimulatedConnection paused = new SimulatedConnection(store, Duration.ofHours(1));
                    SyncService node = SyncService.builder(withSilentAdmin(paused))
                            .timeout(Nodes.CALL_TIMEOUT)
                            .shutdownGrace(Duration.ZERO)
                            .build()) {
                nodes.budgetOf(node).setViewLimit(2 * 20_000);
                SyncMap<Counter> map = node.map(Topic.of("map", Counter.class));
                List<CompletableFuture<?>> calls = Stream.<CompletableFuture<?>>generate(() -> kind.apply(map))
                        .limit(20)
                        .toList();

                assertThat(calls.get(5)).isNotDone();
                assertThat(failureOf(() -> calls.get(19)))
                        .isInstanceOf(DeadlineExceededException.class)
                        .hasMessageContainingAll("overload", "not sent");
            }
        }
    }

    @Test
    @DisplayName(
            "S66: a blocking call with a large value passes a burst of asynchronous calls that has filled the budget")
    void blockingCallHasHeadroom() {
        SyncService node = nodes.open(builder -> builder.shutdownGrace(Duration.ZERO));
        SyncMap<Counter> map = node.map(nodes.counters());
        nodes.budgetOf(node).setViewLimit(2 * 200_000);
        Gate slow = nodes.occupy(node, map.topic(), "slow");
        List<CompletableFuture<?>> burst = Stream.<CompletableFuture<?>>generate(() -> map.putAsync("slow", LARGE))
                .limit(20)
                .toList();
        assertThat(burst.get(19)).isCompletedExceptionally();

        assertThat(Together.start("blocking", () -> map.put("other", LARGE))
                        .result()
                        .present())
                .isTrue();
        slow.open();
    }

    @Test
    @DisplayName("S71: removals succeed while a full store refuses the puts of the same node")
    void removalsPassRefusedPuts() {
        SyncService node = nodes.open(builder -> builder.shutdownGrace(Duration.ZERO));
        SyncMap<Counter> map = node.map(nodes.counters());
        IntStream.range(0, 5).forEach(i -> map.put("old" + i, Counter.ZERO));
        connection()
                .always((commit, store) ->
                        (commit.payloadBytes() > 0 ? Fault.unavailable() : Fault.pass()).intercept(commit, store));
        var put = queue(() -> map.put("new", Counter.ZERO));
        eventually().until(() -> connection().attempts().size() > 6);

        IntStream.range(0, 5).forEach(i -> assertThat(map.remove("old" + i)).isTrue());

        assertThat(put.task()).isNotDone();
        connection().always(Fault.pass());
        assertThat(put.result().present()).isTrue();
    }

    @Test
    @DisplayName("S37: a node forgets the entries of a topic that it has removed")
    void removalClearsTheGuesses() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService node = SyncService.using(store);
                SyncService other = SyncService.using(store)) {
            Topic<Counter> topic = Topic.of("map", Counter.class);
            node.map(topic).put("key", Counter.of(1));
            other.map(topic).remove("key");
            node.removeTopic(topic);
            List<Optional<Counter>> seen = new ArrayList<>();

            join(node.map(topic).computeAsync("key", value -> seen.add(value) ? value : Optional.empty()));

            assertThat(seen).containsExactly(Optional.empty());
        }
    }

    private static SyncBackend withSilentAdmin(SyncBackend backend) {
        return new ForwardingSyncBackend(backend) {
            @Override
            public Optional<StoreAdmin> admin() {
                return Optional.of((StoreAdmin) Proxy.newProxyInstance(
                        StoreAdmin.class.getClassLoader(),
                        new Class<?>[] {StoreAdmin.class},
                        (proxy, method, arguments) -> new CompletableFuture<>()));
            }
        };
    }

    @Test
    @DisplayName("S23: a refused put names the refusal, although removals succeed meanwhile")
    void refusedPutNamesItsCause() {
        SyncMap<Counter> map =
                nodes.open(builder -> builder.timeout(Duration.ofSeconds(1))).map(nodes.counters());
        ScriptedBackend.Held retry = new ScriptedBackend.Held();
        connection().next(Fault.unavailable(), retry);
        var put = map.putAsync("new", Counter.ZERO);
        retry.awaitArrival();

        join(map.updateAsync("other", value -> value));

        assertThat(failureOf(() -> put)).hasMessageContaining("scripted: not connected");
        retry.release();
    }
}
