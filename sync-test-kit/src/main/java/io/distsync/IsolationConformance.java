package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Scope;
import io.distsync.codec.Codec;
import io.distsync.internal.read.ViewReader;
import io.distsync.internal.service.RawFormat;
import io.distsync.version.Version;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests that the store holds what an update returns, however the application writes its types and functions. */
abstract class IsolationConformance {

    abstract Nodes nodes();

    static final class AppState {
        public long counter;
    }

    record Cart(List<String> items) {}

    record Tags(Set<String> names) {}

    record Pair(List<String> names) {
        Pair {
            if (names.size() > 2) {
                throw new IllegalArgumentException("too many names");
            }
        }
    }

    @Test
    @DisplayName("S35: generated types and calls leave the result, the views and the store in agreement")
    void generatedTypesAreIsolated() {
        SyncService writer = nodes().open();
        SyncService reader = nodes().open();
        GeneratedType.Layer[] layers = GeneratedType.Layer.values();
        long first = Long.getLong("sync.test.seed", 0);
        int trials = Integer.getInteger("sync.test.types", 3 * layers.length);
        for (long seed = first; seed < first + trials; seed++) {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            GeneratedType type = GeneratedType.of(layers[Math.floorMod(seed, layers.length)], random);
            try {
                new IsolationTrial(nodes(), writer, reader, type, random).run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(type + " fails with -Dsync.test.seed=" + seed, e);
            }
        }
    }

    @Test
    @DisplayName("S1: 50 threads on two nodes increment a state in place 50 times, and each listener ends at 2,500")
    void incrementsInPlaceAreAllCounted() {
        Topic<AppState> topic = Topic.of(nodes().newName(), AppState.class).withInitial(AppState::new);
        List<SyncService> both = Stream.generate(() -> nodes().open(builder -> builder.listenerBuffer(4_096)))
                .limit(2)
                .toList();
        List<Recorder<AppState>> listeners = List.of(new Recorder<>(), new Recorder<>());
        for (int i = 0; i < 2; i++) {
            join(both.get(i).syncAsync(topic)).onChange(Delivery.EVERY, listeners.get(i));
        }
        Set<Long> results = ConcurrentHashMap.newKeySet();

        Together.run(50, thread -> {
            for (int i = 0; i < 50; i++) {
                Versioned<AppState> result = both.get(thread % 2).optimisticUpdate(topic, state -> {
                    state.counter += 1;
                    return state;
                });
                results.add(result.value().counter);
            }
        });

        assertThat(results).hasSize(2_500);
        assertThat(stored(topic).counter).isEqualTo(2_500);
        for (Recorder<AppState> listener : listeners) {
            // A node that falls behind the log receives its state with a reset.
            eventually()
                    .untilAsserted(() -> assertThat(Stream.concat(
                                    listener.changes().stream(),
                                    listener.resets().stream().map(Recorder.Reset::current)))
                            .anyMatch(state -> state.value().counter == 2_500));
            assertThat(listener.changes())
                    .allMatch(state -> state.value().counter == state.version().revision());
        }
    }

    @Test
    @DisplayName("S36: a function can add to a list, even if this node has written it as List.of")
    @Representative
    void functionCanChangeAListThatWasWrittenAsImmutable() {
        Topic<Cart> topic = Topic.of(nodes().newName(), Cart.class);
        SyncService node = nodes().open();
        node.send(topic, new Cart(List.of("tea")));

        Versioned<Cart> result = node.optimisticUpdate(topic, cart -> {
            cart.items().add("milk");
            return new Cart(cart.items());
        });

        assertThat(result.value().items()).containsExactly("tea", "milk");
        assertThat(stored(topic)).isEqualTo(result.value());
    }

    @Test
    @DisplayName("S36: a change in place that the record's constructor would reject is not written")
    void changeThatCannotBeReadBackIsRefused() {
        Topic<Pair> topic = Topic.of(nodes().newName(), Pair.class);
        SyncService node = nodes().open();
        node.send(topic, new Pair(new ArrayList<>(List.of("a", "b"))));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.optimisticUpdate(topic, pair -> {
                    pair.names().add("c");
                    return pair;
                }));

        assertThat(stored(topic).names()).containsExactly("a", "b");
    }

    @Test
    @DisplayName("S4: the order of a set is content only if the new set defines one")
    void orderCountsForOrderedSets() {
        Topic<Tags> topic = Topic.of(nodes().newName(), Tags.class);
        SyncService node = nodes().open();
        Version first = node.send(topic, new Tags(new LinkedHashSet<>(List.of("c", "b", "a"))))
                .version();

        assertThat(node.optimisticUpdate(topic, tags -> new Tags(new HashSet<>(tags.names())))
                        .version())
                .isEqualTo(first);
        node.optimisticUpdate(topic, tags -> new Tags(new LinkedHashSet<>(List.of("b", "a", "c"))));

        assertThat(stored(topic).names()).containsExactly("b", "a", "c");
    }

    @Test
    @DisplayName("S36: each caller on a conflated topic receives the value that its version holds")
    void conflatedResultsBelongToTheirVersions() {
        Topic<Counter> topic = nodes().counters().withConflation();
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        Version first = node.send(topic, Counter.of(1)).version();
        held.hold(topic, "");
        var unchanged = node.optimisticUpdateAsync(topic, state -> state);
        var replaced = node.compareAndSetAsync(topic, first, Counter.of(2));
        var last = node.sendAsync(topic, Counter.of(3));
        var deleted = node.deleteAsync(topic);
        held.release(topic, "");

        assertThat(join(deleted)).isTrue();
        assertThat(join(unchanged)).isEqualTo(new Versioned<>(Counter.of(1), first, true));
        assertThat(join(last).value()).isEqualTo(Counter.of(3));
        assertThat(join(replaced).current()).isEqualTo(join(last));
    }

    @Test
    @DisplayName("S35: an array is copied even if the codec passes it through")
    void arrayOfAPassThroughCodecIsCopied() {
        Codec raw = new Codec() {
            @Override
            @SuppressWarnings("unchecked") // the test has only one type
            public <T> PayloadFormat<T> format(Type type) {
                return (PayloadFormat<T>) new RawFormat();
            }
        };
        Topic<byte[]> topic = Topic.of(nodes().newName(), byte[].class);
        SyncService node = nodes().open(builder -> builder.codec(raw));
        node.send(topic, new byte[] {1}).value()[0] = 9;

        node.optimisticUpdate(topic, bytes -> {
            bytes[0]++;
            return bytes;
        });

        assertThat(nodes().log(topic))
                .extracting(change -> Objects.requireNonNull(change.payload()).bytes())
                .containsExactly(new byte[] {1}, new byte[] {2});
    }

    @Test
    @DisplayName("S35: a listener that changes the list of a record changes no view and no value of another listener")
    void listenersChangeOnlyTheirOwnLists() {
        Topic<Cart> topic = Topic.of(nodes().newName(), Cart.class).withInitial(() -> cartOf("initial"));
        SyncMap<Cart> map = nodes().open().map(topic);
        map.put("key", cartOf("first"));
        MapReplica<Cart> replica = join(map.replicaAsync());
        DistributedSync<Cart> handle = map.sync("key");
        Queue<List<String>> received = new ConcurrentLinkedQueue<>();
        Consumer<Cart> emptying = cart -> {
            List<String> items = new ArrayList<>(cart.items());
            cart.items().clear();
            received.add(items);
        };
        MapListener<Cart> lambda = changes ->
                changes.forEach(change -> emptying.accept(change.versioned().value()));
        MapListener<Cart> withSnapshots = new MapListener<>() {
            @Override
            public void onSnapshot(List<MapEntry<Cart>> entries, Version head) {
                entries.forEach(entry -> emptying.accept(entry.versioned().value()));
            }

            @Override
            public void onChanges(List<MapChange<Cart>> changes) throws Exception {
                lambda.onChanges(changes);
            }
        };
        FlowRecorder<Cart> subscriber = new FlowRecorder<>(Long.MAX_VALUE);
        handle.publisher().subscribe(subscriber);
        handle.onChange(state -> emptying.accept(state.value()));
        handle.onChange(Delivery.LATEST, state -> emptying.accept(state.value()));
        replica.onChange(lambda);
        replica.onChange(withSnapshots);
        replica.onChange(MapListener.withPrevious((change, previous) -> lambda.onChanges(List.of(change))));
        map.follow(Scope.entries(), Version.ABSENT, withSnapshots);
        Consumer<String> allShow = item -> {
            eventually().until(() -> received.size() == 6 && subscriber.items.size() == 1);
            subscriber.items.forEach(state -> emptying.accept(state.value()));
            replica.get("key").ifPresent(entry -> assertThat(entry.value()).isEqualTo(cartOf(item)));
            assertThat(handle.get()).isEqualTo(cartOf(item));
            assertThat(received).containsOnly(List.of(item));
            subscriber.items.clear();
            received.clear();
        };

        allShow.accept("first");
        map.put("key", cartOf("own"));
        allShow.accept("own");
        nodes().open().map(topic).put("key", cartOf("foreign"));
        allShow.accept("foreign");
        map.remove("key");
        allShow.accept("initial");
    }

    @Test
    @DisplayName("F58: a previous value shows no change that a listener has made in place")
    void previousValuesShowNoChangesInPlace() {
        SyncMap<Cart> map = nodes().open().map(Topic.of(nodes().newName(), Cart.class));
        map.put("key", cartOf("a"));
        MapReplica<Cart> replica = join(map.replicaAsync());
        Queue<String> calls = new ConcurrentLinkedQueue<>();
        replica.onChange(MapListener.withPrevious((change, previous) -> {
            List<String> items = change.versioned().value().items();
            String call = (previous == null ? "" : previous.items()) + ">" + items;
            items.clear();
            calls.add(call);
        }));

        for (String item : List.of("b", "c")) {
            eventually().until(() -> calls.size() == (item.equals("b") ? 1 : 2));
            Cart next = map.get("key").orElseThrow().value();
            next.items().add(item);
            map.put("key", next);
        }

        eventually().until(() -> calls.size() == 3);
        assertThat(calls).containsExactly(">[a]", "[a]>[a, b]", "[a, b]>[a, b, c]");
    }

    @Test
    @DisplayName("S35: a stream that changes the list of a changed record changes no replica and no publisher's value")
    void streamsChangeNoReplica() {
        SyncMap<Cart> map = nodes().open().map(Topic.of(nodes().newName(), Cart.class));
        MapReplica<Cart> replica = join(map.replicaAsync());
        ViewReader<Cart> browser = ViewReader.ofMap(map, "");
        ViewReader<Cart> publisher = ViewReader.ofMap(map, "");
        publisher.continueFromLog();
        for (ViewReader<Cart> reader : List.of(browser, publisher)) {
            eventually().until(() -> reader.restart() != null);
            reader.skipContents();
        }

        map.put("key", cartOf("tea"));

        for (ViewReader<Cart> reader : List.of(browser, publisher)) {
            ViewReader.Batch<Cart> commit = Objects.requireNonNull(eventually().until(reader::poll, Objects::nonNull));
            assertThat(commit.changes().next().versioned().value().items().remove("tea"))
                    .isTrue();
            assertThat(replica.get("key").orElseThrow().value()).isEqualTo(cartOf("tea"));
        }
    }

    private static Cart cartOf(String item) {
        return new Cart(new ArrayList<>(List.of(item)));
    }

    private <T> T stored(Topic<T> topic) {
        return nodes().open().fetchLatest(topic).orElseThrow().value();
    }
}
