package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Scope;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.deployment.NodeState;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests what views and listeners keep in the heap, and what the node charges for it. */
class ViewMemoryTest {

    private static final Topic<String> TEXTS = Topic.of("texts", String.class);
    private static final Topic<Members> GROUPS = Topic.of("groups", Members.class);
    private static final Queue<WeakReference<Members>> decoded = new ConcurrentLinkedQueue<>();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final RemoteBackend backend = new RemoteBackend(store);
    private final SyncService node = SyncService.builder(backend).build();
    private final MemoryBudget budget = NodeState.of(backend).memoryBudget();
    private final Gate gate = new Gate();

    /** A value whose instances the test can find. */
    record Members(Set<Integer> ids) {
        Members {
            decoded.add(new WeakReference<>(this));
        }
    }

    @AfterEach
    void close() {
        gate.open();
        node.close();
        backend.close();
        store.close();
        decoded.clear();
    }

    @Test
    @DisplayName("F34: the decoded states that wait for a listener stay within the budget")
    void waitingStatesStayWithinTheBudget() {
        long bytesPerState = 50_000; // An id takes a node of the set and an Integer.
        budget.setLimit(40 * bytesPerState);
        String state = "{\"ids\":" + IntStream.range(1_000, 2_000).boxed().toList() + "}";
        backend.write(GROUPS, List.of(""), state);
        node.sync(GROUPS).onChange(members -> gate.pass());
        gate.awaitArrival();

        IntStream.range(0, 200).forEach(i -> backend.write(GROUPS, List.of(""), state));

        assertThat(countReachable(decoded) * bytesPerState).isBetween(bytesPerState, budget.limit() * 3 / 2);
    }

    @Test
    @DisplayName("F34: a blocked lambda keeps no replaced values after it has fallen out of the buffer")
    void blockedLambdaKeepsNoReplacedValues() {
        budget.setLimit(20_000);
        fill(GROUPS, "group", 1_000, "{\"ids\":[1]}");
        node.map(GROUPS).replica().onChange(changes -> {
            if (changes.get(0).key().equals("busy")) {
                gate.pass();
            }
        });
        List<WeakReference<Members>> replaced = List.copyOf(decoded);
        assertThat(replaced).hasSizeGreaterThanOrEqualTo(1_000);
        Runnable traffic = () -> backend.write(GROUPS, List.of("busy"), "{\"ids\":[]}");
        traffic.run();
        gate.awaitArrival();

        fill(GROUPS, "group", 1_000, "{\"ids\":[2]}");

        // The wait ends before that of the gate, after which the lambda would continue.
        eventually().atMost(BOUND.dividedBy(2)).untilAsserted(() -> {
            IntStream.range(0, 1_000).forEach(i -> traffic.run());
            assertThat(countReachable(replaced)).isZero();
        });
    }

    @Test
    @DisplayName("F36: a large entry that changes often counts once")
    void largeEntryThatChangesOftenCountsOnce() {
        budget.setViewLimit(2_000_000);
        fill(TEXTS, "tiny", 2_000, text(1));
        MapReplica<String> replica = node.map(TEXTS).replica();

        IntStream.range(0, 200).forEach(i -> backend.write(TEXTS, List.of("large"), text(20_000)));

        assertThat(replica.size()).isEqualTo(2_001);
        assertThat(replica.status().isCurrent()).isTrue();
    }

    @Test
    @DisplayName("F78: a listener with a prefix loads and holds only its prefix")
    void listenerLoadsAndHoldsOnlyItsPrefix() {
        budget.setViewLimit(1_000_000);
        fill(TEXTS, "asia/", 1_000, text(2_000));
        fill(TEXTS, "eu/", 20, text(2_000));
        fill(TEXTS, "us/", 1_000, text(2_000));
        Queue<String> received = new ConcurrentLinkedQueue<>();

        node.map(TEXTS).follow(Scope.entries(), Version.ABSENT, new PrefixMethod("eu/", received));
        eventually().untilAsserted(() -> assertThat(received).hasSize(20));
        fill(TEXTS, "us/", 1_000, text(2_000));
        fill(TEXTS, "eu/", 1, text(1));

        eventually().untilAsserted(() -> assertThat(received).hasSize(21).allMatch(key -> key.startsWith("eu/")));
        assertThat(backend.entriesRead()).isEqualTo(20);
    }

    @Test
    @DisplayName("F32: 200 lambdas share one copy of a map")
    void lambdasShareOneCopy() {
        int lambdas = 200;
        int entries = 3_000;
        fill(TEXTS, "key", entries, text(1));
        SyncMap<String> map = node.map(TEXTS);
        assertThat(map.replica().size()).isEqualTo(entries);
        AtomicInteger received = new AtomicInteger();
        long before = liveHeap();

        for (int i = 0; i < lambdas; i++) {
            map.follow(Scope.entries(), Version.ABSENT, changes -> received.addAndGet(changes.size()));
        }
        map.put("key0", "later");

        eventually().untilAsserted(() -> assertThat(received).hasValue(lambdas * (entries + 1)));
        assertThat((liveHeap() - before) / lambdas / entries)
                .as("bytes for each lambda and entry")
                .isLessThan(10);
    }

    @Test
    @DisplayName("F36: the listeners of a refused view keep none of its values")
    void refusedViewIsReleased() {
        budget.setViewLimit(100_000);
        fill(GROUPS, "early", 100, "{\"ids\":[1]}");
        node.map(GROUPS).onChange(changes -> {});
        node.map(GROUPS).onChange(MapListener.withPrevious((change, previous) -> {}));

        fill(GROUPS, "late", 1_000, "{\"ids\":[1]}");

        eventually().untilAsserted(() -> assertThat(countReachable(decoded)).isZero());
    }

    @Test
    @DisplayName("F36: a read that races with the refusal of its replica never misses an entry")
    void readThatRacesWithTheRefusal() {
        budget.setViewLimit(1_000);
        for (int round = 0; round < 300; round++) {
            Topic<String> topic = Topic.of("texts" + round, String.class);
            backend.write(topic, List.of("small"), text(1));
            MapReplica<String> replica = node.map(topic).replica();
            BooleanSupplier findsEntry =
                    round % 2 == 0 ? () -> replica.get("small").isPresent() : () -> replica.size() > 0;
            CompletableFuture<Void> reading = new CompletableFuture<>();
            CompletableFuture<Void> reads = CompletableFuture.runAsync(
                    () -> {
                        reading.complete(null);
                        while (findsEntry.getAsBoolean()) {
                            // ends with the refusal, or with a wrong result
                        }
                    },
                    task -> new Thread(task).start());
            Nodes.join(reading);

            backend.write(topic, List.of("large"), text(1_000));

            assertThat(Nodes.failureOf(() -> reads)).isInstanceOf(RejectedException.class);
        }
    }

    @Test
    @DisplayName("F36: a text counts twice its size, which the collector can need for a large array")
    void textCountsTwice() {
        budget.setViewLimit(1_000_000);
        fill(TEXTS, "large", 1, text(530_000));

        assertThat(Nodes.failureOf(node.map(TEXTS)::replicaAsync)).isInstanceOf(RejectedException.class);
    }

    /** Each reader receives a copy of this value. */
    public static final class Bean {

        public Members members = new Members(Set.of());
    }

    @Test
    @DisplayName("F36: the first contents of a lambda decode each copy when it is read")
    void firstContentsDoNotCopyTheWholeMapAtOnce() {
        Topic<Bean> beans = Topic.of("beans", Bean.class);
        fill(beans, "bean", 1_000, "{\"members\":{\"ids\":[1]}}" + " ".repeat(3_000));
        CompletableFuture<List<MapChange<Bean>>> received = new CompletableFuture<>();

        node.map(beans).onChange(received::complete);

        List<MapChange<Bean>> contents = Nodes.join(received);
        assertThat(countReachable(decoded)).isLessThan(10);
        assertThat(contents.get(7)).isSameAs(contents.get(7));
        contents.removeIf(change -> !change.key().startsWith("bean99"));
        contents.sort(Comparator.comparing(MapChange::key, Comparator.reverseOrder()));
        assertThat(contents).hasSize(11).first().extracting(MapChange::key).isEqualTo("bean999");
    }

    private void fill(Topic<?> topic, String prefix, int count, String json) {
        IntStream.range(0, count).forEach(i -> backend.write(topic, List.of(prefix + i), json));
    }

    private static String text(int length) {
        return '"' + "x".repeat(length) + '"';
    }

    private static long countReachable(Collection<WeakReference<Members>> values) {
        System.gc();
        return values.stream().filter(value -> !value.refersTo(null)).count();
    }

    /** Only every fourth full collection of the serial collector removes all garbage. */
    private static long liveHeap() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return least;
    }

    private record PrefixMethod(String prefix, Queue<String> received) implements MethodListener<String> {
        @Override
        public void onChange(MapChange<String> change, @Nullable String previous) {
            received.add(change.key());
        }

        @Override
        public void onError(Throwable error) {
            received.add(error.toString());
        }

        @Override
        public String name() {
            return prefix;
        }

        @Override
        public Demand demand() {
            return new Demand(Calls.CHANGE, prefix, false, false);
        }

        @Override
        public @Nullable Duty duty() {
            return null;
        }
    }
}
