package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.Together.queue;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests on which threads update functions run. */
abstract class FunctionThreadConformance {

    private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

    abstract Nodes nodes();

    @Test
    @DisplayName("S48: each run of the function of a blocking call happens on the caller's thread")
    @Representative
    void blockingFunctionsRunOnTheirCallers() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        DistributedSync<Counter> state = node.sync(topic);
        DistributedSync<Counter> entry = map.sync("key");
        Version token = map.put("key", Counter.ZERO).version();
        List<Function<UnaryOperator<Counter>, ?>> calls = List.of(
                function -> node.optimisticUpdate(topic, function),
                state::update,
                state::getAndUpdate,
                entry::update,
                function -> map.update("key", function),
                function -> map.getAndUpdate("key", function),
                function -> map.updateIfPresent("key", function),
                function -> map.compute("key", stored -> stored.map(function)),
                function -> map.asMap().compute("key", (key, stored) -> function.apply(stored)),
                function -> map.asMap().computeIfPresent("key", (key, stored) -> function.apply(stored)),
                function -> map.asMap().merge("key", Counter.ZERO, (stored, given) -> function.apply(stored)),
                function -> node.fencedUpdate(topic, "fence", token, function));
        Gate gate = nodes().occupy(node, topic, "", "key");
        List<Together.Running<Set<Thread>>> callers = new ArrayList<>();
        for (Function<UnaryOperator<Counter>, ?> call : calls) {
            callers.add(queue(() -> {
                Set<Thread> threads = ConcurrentHashMap.newKeySet();
                var unused = call.apply(counter -> {
                    threads.add(Thread.currentThread());
                    return counter.plus(1);
                });
                return threads;
            }));
        }

        nodes().rival(topic, "key", Counter.of(100));
        gate.open();

        assertThat(callers).allSatisfy(caller -> assertThat(caller.result()).containsExactly(caller.thread()));
        assertThat(state.get()).isEqualTo(Counter.of(4));
        assertThat(entry.get()).isEqualTo(Counter.of(108));
    }

    @Test
    @DisplayName("S48: blocking updates keep their order and share a commit, although each function has its own thread")
    void blockingUpdatesShareACommit() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        Topic<Counter> topic = nodes().counters();
        held.hold(topic, "");
        List<Together.Running<?>> callers = new ArrayList<>();
        for (char letter = 'a'; letter <= 'l'; letter++) {
            String user = String.valueOf(letter);
            callers.add(queue(() -> as(user, () -> node.optimisticUpdate(topic, state -> state.noting(user())))));
        }

        held.release(topic, "");

        callers.forEach(Together.Running::result);
        assertThat(node.fetchLatest(topic).orElseThrow().value().note()).isEqualTo("abcdefghijkl");
        assertThat(nodes().log(topic)).extracting(Change::count).anyMatch(count -> count > 1);
    }

    @Test
    @DisplayName("S48: a function does not run after its call has ended, not even in the next call of its thread")
    void functionOfAnEndedCallNeverRuns() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate occupant = nodes().occupy(node, topic);
        Gate inBatch = nodes().gate();
        Queue<String> runs = new ConcurrentLinkedQueue<>();
        Together.Running<?> first = queue(() -> node.optimisticUpdate(topic, state -> {
            inBatch.pass();
            return state.plus(1);
        }));
        Together.Running<?> pooled = queue(() -> {
            assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> noting(runs, "ended", state)))
                    .isInstanceOf(NotAppliedException.class);
            assertThat(Thread.interrupted()).isTrue();
            runs.add("returned");
            return node.optimisticUpdate(topic, state -> noting(runs, "next", state));
        });
        occupant.open();
        inBatch.awaitArrival();

        pooled.interrupt();
        eventually().until(() -> runs.contains("returned"));
        inBatch.open();

        first.result();
        pooled.result();
        assertThat(runs).containsOnly("returned", "next");
    }

    @Test
    @DisplayName("S48: a queued asynchronous function runs inside no other call, and inherits no thread-locals")
    @Representative
    void asynchronousFunctionSeesNoCaller() throws Exception {
        Topic<Counter> topic = nodes().counters();
        SyncService node = as("main", nodes()::open);
        Gate gate = as("ann", () -> nodes().occupy(node, topic));
        UnaryOperator<Counter> signing = state -> state.noting(user() + " ");
        var before = queue(() -> as("bob", () -> node.optimisticUpdate(topic, signing)));
        CompletableFuture<?> queued = as("cid", () -> node.optimisticUpdateAsync(topic, signing));
        var after = queue(() -> as("dee", () -> node.optimisticUpdate(topic, signing)));

        gate.open();

        before.result();
        join(queued);
        assertThat(after.result().value().note()).isEqualTo("bob nobody dee ");
    }

    @Test
    @DisplayName("S48: an asynchronous function sees no thread-local of its caller on an idle node either")
    void asynchronousFunctionOnAnIdleNode() throws Exception {
        Topic<Counter> topic = nodes().counters();
        SyncService node = nodes().open();
        node.send(topic, Counter.ZERO);

        var updated = as("ann", () -> node.optimisticUpdateAsync(topic, state -> state.noting(user())));

        assertThat(join(updated).value().note()).isEqualTo("nobody");
    }

    @Test
    @DisplayName("S48: a topic can let any thread run its functions")
    void optionAllowsAnyThread() {
        SyncService node = nodes().open();
        Topic<Counter> plain = nodes().counters();
        Topic<Counter> topic = plain.withFunctionsOnAnyThread();
        Gate gate = nodes().occupy(node, topic);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        List<Together.Running<?>> callers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            callers.add(queue(() -> node.optimisticUpdate(topic, state -> {
                threads.add(Thread.currentThread());
                return state.plus(1);
            })));
        }

        gate.open();

        callers.forEach(Together.Running::result);
        assertThat(threads).hasSizeLessThan(callers.size());
        assertThatThrownBy(() -> node.map(plain)).hasMessageContainingAll("other options", "functions on any thread");
        assertThat(nodes().open()
                        .optimisticUpdate(plain, state -> state.plus(1))
                        .value())
                .as("the result on a node without the option")
                .isEqualTo(Counter.of(9));
    }

    private static Counter noting(Queue<String> runs, String name, Counter state) {
        runs.add(name);
        return state.plus(1);
    }

    private static <R> R as(String user, Callable<R> call) throws Exception {
        USER.set(user);
        try {
            return call.call();
        } finally {
            USER.remove();
        }
    }

    private static String user() {
        return Optional.ofNullable(USER.get()).orElse("nobody");
    }
}
