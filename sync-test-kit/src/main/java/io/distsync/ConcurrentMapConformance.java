package io.distsync;

import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.Selection;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link SyncMap#asMap()} where values are copies and other nodes write, and the writes of whole maps. */
abstract class ConcurrentMapConformance {

    private static final Duration TTL = Duration.ofMinutes(10);

    abstract Nodes nodes();

    /** A bean without {@code equals}. */
    static final class Basket {
        public List<String> items = new ArrayList<>();

        static Basket of(String item) {
            return new Basket().add(List.of(item));
        }

        Basket add(List<String> more) {
            items.addAll(more);
            return this;
        }
    }

    @Test
    @DisplayName("S45: a value without equals matches its copy")
    void copiesMatch() {
        ConcurrentMap<String, Basket> map = open(Basket.class).asMapOfCopies();
        Stream.of("a", "b", "c", "d", "e", "f").forEach(key -> map.put(key, Basket.of(key)));

        assertThat(map.remove("a", map.get("b"))).isFalse();
        assertThat(map.remove("a", "another type")).isFalse();
        assertThat(map.remove("a", map.get("a"))).isTrue();
        assertThat(map.containsValue(map.get("b"))).isTrue();
        assertThat(map.values().remove(map.get("b"))).isTrue();
        assertThat(map.values().retainAll(List.copyOf(map.values()))).isFalse();
        assertThat(map.entrySet().retainAll(Set.copyOf(map.entrySet()))).isFalse();
        assertThat(map.values().removeAll(Set.of(Basket.of("c")))).isTrue();
        assertThat(map.entrySet().removeAll(Set.of(Map.entry("d", Basket.of("d")))))
                .isTrue();
        assertThat(map.replace("e", Basket.of("e"), Basket.of("new"))).isTrue();
        map.replaceAll((key, basket) -> basket.add(List.of("gift")));

        assertThat(map.values().stream().map(basket -> basket.items))
                .containsExactly(List.of("new", "gift"), List.of("f", "gift"));
    }

    @Test
    @DisplayName("S45: a key that is no string is refused, although the call compiles")
    void keyOfAnotherType() {
        ConcurrentMap<String, String> map = open(String.class).asMap();
        map.put("7", "ada");
        Object id = 7L;
        List<?> ids = List.of(id);
        Object entry = Map.entry(id, "ada");

        Stream.<Callable<?>>of(
                        () -> map.get(id),
                        () -> map.getOrDefault(id, "nobody"),
                        () -> map.containsKey(id),
                        () -> map.remove(id),
                        () -> map.remove(id, "ada"),
                        () -> map.keySet().contains(id),
                        () -> map.keySet().remove(id),
                        () -> map.keySet().removeAll(ids),
                        () -> map.keySet().retainAll(ids),
                        () -> map.entrySet().contains(entry),
                        () -> map.entrySet().remove(entry),
                        () -> map.entrySet().removeAll(List.of(entry)),
                        () -> map.entrySet().retainAll(List.of(entry)))
                .forEach(call -> assertThatThrownBy(call::call)
                        .isInstanceOf(ClassCastException.class)
                        .hasMessageContainingAll("java.lang.Long", "toString()"));

        assertThat(map.keySet().equals(Set.of(id))).isFalse();
        assertThat(map.entrySet().equals(Set.of(entry))).isFalse();
        assertThat(map).containsOnly(Map.entry("7", "ada"));
    }

    @Test
    @DisplayName("S67: an iteration removes no value that it has not seen, and tolerates new entries")
    void iterationBesideAnotherNode() {
        SyncMap<String> stored = open(String.class);
        ConcurrentMap<String, String> map = stored.asMap();
        Runnable renew = () -> nodes().rival(stored.topic(), "a", "renewed");
        map.put("a", "expired");

        assertThat(map.values().removeIf(value -> {
                    renew.run();
                    return value.equals("expired");
                }))
                .isFalse();
        Iterator<Map.Entry<String, String>> entries = map.entrySet().iterator();
        entries.next();
        renew.run();
        entries.remove();
        assertThat(map.get("a")).isEqualTo("renewed");

        entries = map.entrySet().iterator();
        map.put(entries.next().getKey(), "own write");
        entries.remove();
        assertThat(map.isEmpty()).isTrue();

        map.putAll(table(1_001, "old"));
        assertThat(map.keySet().stream()
                        .map(key -> key.equals("key0") ? nodes().rival(stored.topic(), "later", "new") : key)
                        .toList()
                        .size())
                .isEqualTo(1_002);
    }

    @Test
    @DisplayName(
            "S67: an iteration shows its thread's write to a later key, so it removes no value that it has not shown")
    void iterationShowsItsOwnWrites() {
        ConcurrentMap<String, Integer> map = open(Integer.class).asMap();
        map.putAll(Map.of("a", 5, "b", 0, "c", 0));

        for (var entries = map.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<String, Integer> entry = entries.next();
            if (entry.getValue() == 0) {
                entries.remove();
            } else if (entry.getKey().equals("a")) {
                map.merge("b", 5, Integer::sum);
            }
        }

        assertThat(map).isEqualTo(Map.of("a", 5, "b", 5));
    }

    @Test
    @DisplayName("S67: an iteration omits the entries that its thread creates, and no other")
    void iterationOmitsItsOwnCopies() {
        ConcurrentMap<String, String> map = open(String.class).asMap();
        Map<String, String> table = table(1_000, "old");
        table.putAll(Map.of("rewritten", "old", "recreated", "old"));
        map.putAll(table);
        List<String> visited = new ArrayList<>();

        for (String key : map.keySet()) {
            if (visited.isEmpty()) {
                map.putAll(Map.of("m-copy", "new", "rewritten", "new", "z-copy", "new"));
                map.merge("z-copy", "changed", String::concat);
                map.put("recreated", map.remove("recreated"));
            }
            visited.add(key);
        }

        assertThat(new HashSet<>(visited)).isEqualTo(table.keySet());
    }

    @Test
    @DisplayName("S67: the filter of a removal may write to its map while another node changes the entry")
    void filterThatWrites() {
        SyncMap<String> stored = open(String.class);
        ConcurrentMap<String, String> map = stored.asMap();
        map.put("a", "first");

        map.values().removeIf(value -> {
            if (value.equals("first")) {
                nodes().rival(stored.topic(), "a", "second");
            }
            map.put("archive", value);
            return true;
        });

        assertThat(map).isEqualTo(Map.of("archive", "second"));
    }

    @Test
    @DisplayName("S67: a removal takes a turn for an entry that other nodes keep changing")
    void removalOfAContendedEntry() {
        SyncMap<Integer> stored = open(Integer.class);
        stored.put("a", 0);

        assertThat(stored.asMap().values().removeIf(value -> {
                    if (value < 9) {
                        nodes().rival(stored.topic(), "a", value + 1);
                    }
                    return true;
                }))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"removeIf", "removeAll", "retainAll"})
    @DisplayName("S67: after a conflict, the filter of a removal sees the new value")
    void filterSeesTheNewValue(String method) {
        SyncMap<String> stored = open(String.class);
        stored.putAll(Map.of("a", "bob 1", "b", "ann 1", "c", "ann 1"));
        Predicate<Object> isOfAnn = login -> {
            if (login.equals("bob 1")) {
                nodes().rival(stored.topic(), "b", "ann 2");
                nodes().rival(stored.topic(), "c", "eve 1");
            }
            return login.toString().startsWith("ann");
        };
        Collection<String> logins = stored.asMap().values();

        boolean isChanged = switch (method) {
            case "removeIf" -> logins.removeIf(isOfAnn);
            case "removeAll" -> logins.removeAll(containing(isOfAnn));
            default -> logins.retainAll(containing(isOfAnn.negate()));
        };

        assertThat(isChanged).isTrue();
        assertThat(new HashMap<>(stored.asMap())).isEqualTo(Map.of("a", "bob 1", "c", "eve 1"));
    }

    private static Collection<Object> containing(Predicate<Object> test) {
        return new ArrayList<>(List.of("any")) {
            @Override
            public boolean contains(Object element) {
                return test.test(element);
            }
        };
    }

    @Test
    @DisplayName("S67: an iterator removes what its own thread has written since the page was read, and nothing else")
    void iteratorRemovesItsOwnWrites() {
        SyncMap<String> stored = open(String.class);
        ConcurrentMap<String, String> map = stored.asMap();
        Stream.of("a", "b", "c", "d", "e", "f", "g", "h").forEach(key -> stored.put(key, "old"));
        Iterator<String> values = map.values().iterator();
        values.next();

        map.put("b", "own");
        stored.update("c", value -> "own");
        stored.putAll(Map.of("d", "own"));
        stored.put("e", "own");
        nodes().rival(stored.topic(), "e", "other node");
        CompletableFuture.runAsync(() -> stored.put("f", "other thread")).join();
        nodes().rival(stored.topic(), "g", "other node");
        stored.update("g", unchanged -> unchanged);
        stored.put("a", "own");
        nodes().rival(stored.topic(), "a", "other node");
        values.remove();
        while (values.hasNext()) {
            values.next();
            values.remove();
        }

        assertThat(map.keySet()).containsExactly("a", "e", "f", "g");
    }

    @Test
    @DisplayName("S67: setValue revives no entry, and keeps a time to live")
    void setValueReplaces() {
        SyncMap<String> stored = open(String.class);
        stored.put("expiring", "old", LeaseOptions.ttl(TTL));
        stored.put("removed", "old");
        List<Map.Entry<String, String>> entries = List.copyOf(stored.asMap().entrySet());
        stored.remove("removed");

        entries.forEach(entry -> entry.setValue("new"));

        assertThat(stored.read(Selection.first("", 10)).entries())
                .singleElement()
                .satisfies(entry -> {
                    assertThat(entry.versioned().value()).isEqualTo("new");
                    assertThat(entry.leaseId()).isNotNull();
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"asMap", "SyncMap", "commit", "clear", "removeAll", "another key", "computeIfPresent"})
    @DisplayName("S68: a load that overlaps a removal on its node stores nothing, and does not delay the removal")
    void removalVoidsALoad(String removal) {
        SyncMap<String> stored = open(String.class);
        ConcurrentMap<String, String> map = stored.asMap();
        Runnable remove = () -> {
            switch (removal) {
                case "asMap" -> map.remove("row");
                case "SyncMap" -> stored.remove("row");
                case "commit" -> stored.commit(commit -> commit.delete("row"));
                case "clear" -> map.clear();
                case "removeAll" -> map.keySet().removeAll(Set.of("row"));
                case "another key" -> map.remove("other");
                default -> map.computeIfPresent("row", (key, row) -> row);
            }
        };

        String loaded = map.computeIfAbsent("row", key -> {
            Nodes.join(CompletableFuture.runAsync(remove));
            return "old row";
        });

        assertThat(loaded).isEqualTo("old row");
        assertThat(map.containsKey("row"))
                .isEqualTo(removal.equals("another key") || removal.equals("computeIfPresent"));
        assertThat(map.computeIfAbsent("row", key -> "new row")).isEqualTo(map.get("row"));
    }

    @Test
    @DisplayName("S45: a key above the limit is not found, and is refused by a write")
    void oversizedKey() {
        ConcurrentMap<String, String> map = open(String.class).asMap();
        String key = "x".repeat(2_000);

        assertThat(map.get(key)).isNull();
        assertThat(map.containsKey(key)).isFalse();
        assertThatThrownBy(() -> map.put(key, "value")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> map.computeIfAbsent(key, same -> null)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("S45: nodes that merge and swap lose no value")
    @Representative
    void concurrentWrites() {
        Topic<Integer> topic = Topic.of(nodes().newName(), Integer.class);
        var maps = List.of(
                nodes().open().map(topic).asMap(), nodes().open().map(topic).asMap());
        Queue<Integer> swapped = new ConcurrentLinkedQueue<>();
        maps.get(0).put("swapped", -1);

        Together.run(4, thread -> {
            for (int i = 0; i < 10; i++) {
                maps.get(thread % 2).merge("sum", 1, Integer::sum);
                swapped.add(maps.get(thread % 2).put("swapped", 10 * thread + i));
            }
        });

        assertThat(maps.get(0).get("sum")).isEqualTo(40);
        assertThat(swapped).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    @DisplayName("S45: each attempt of a merge receives the value as the caller has passed it")
    void mergeThatChangesItsArgument() {
        SyncMap<Basket> map = open(Basket.class);
        map.put("a", Basket.of("outdated"));
        nodes().rival(map.topic(), "a", Basket.of("stored"));

        Basket merged = map.asMapOfCopies().merge("a", Basket.of("given"), (stored, given) -> given.add(stored.items));

        assertThat(merged.items).containsExactly("given", "stored");
    }

    @Test
    @DisplayName("S68: a loader runs once, delays no other key, and yields to the value of another node")
    void slowLoader() {
        SyncMap<String> stored = open(String.class);
        ConcurrentMap<String, String> map = stored.asMap();
        Gate gate = nodes().gate();
        AtomicInteger loads = new AtomicInteger();
        Callable<String> load = () -> map.computeIfAbsent("slow", key -> {
            loads.incrementAndGet();
            gate.pass();
            return "loaded";
        });
        var first = Together.start("first", load);
        gate.awaitArrival();
        var second = Together.start("second", load);

        assertThat(map.computeIfAbsent("other", key -> map.computeIfAbsent("nested", same -> "quick")))
                .isEqualTo("quick");
        assertThatIllegalStateException()
                .isThrownBy(() -> map.computeIfAbsent("own", key -> map.computeIfAbsent(key, same -> "")));
        nodes().rival(stored.topic(), "slow", "theirs");
        gate.open();

        assertThat(List.of(first.result(), second.result())).containsOnly("theirs");
        assertThat(loads).hasValue(1);
    }

    @Test
    @DisplayName("S45: each write applies the lease, unless its condition fails")
    @Needs(STORE_TIME)
    void leases() {
        SyncMap<String> stored = open(String.class);
        ConcurrentMap<String, String> leased = stored.asMap(LeaseOptions.ttl(TTL));
        stored.putAll(Map.of("kept", "old", "replaced", "old", "swapped", "old"));

        leased.putIfAbsent("kept", "new");
        leased.computeIfAbsent("kept", key -> "new");
        leased.replace("kept", "other", "new");
        leased.remove("kept", "other");
        stored.asMap(LeaseOptions.ttlOnCreate(TTL)).putAll(Map.of("kept", "old", "created", "new"));
        leased.replace("replaced", "new");
        leased.replace("swapped", "old", "old");
        leased.putIfAbsent("added", "new");
        leased.computeIfAbsent("loaded", key -> "new");
        leased.merge("merged", "new", String::concat);
        leased.putAll(table(300, "new"));
        leased.put("freed", "new");
        stored.asMap().put("freed", "old");
        stored.asMap().replace("added", "still leased");
        assertThat(leased.size()).isEqualTo(308);
        nodes().advance(TTL.plusSeconds(1));

        eventually().untilAsserted(() -> assertThat(leased).isEqualTo(Map.of("kept", "old", "freed", "old")));
    }

    @Test
    @DisplayName("S46: putAll and an iteration accept more values than fit into a commit or a page")
    void largeValues() {
        SyncMap<String> map = open(String.class);
        Map<String, String> table = table(300, "x".repeat(10_000));

        map.putAll(table);

        assertThat(new HashMap<>(map.asMap()).equals(table)).isTrue();
        map.clear();
        assertThat(map.asMap().size()).isZero();
    }

    @Test
    @DisplayName("S46: replaceContents writes only the differences, and repairs undecodable entries")
    @Representative
    void replaceContents() {
        SyncMap<Basket> map = open(Basket.class);
        Basket old = Basket.of("old");
        map.putAll(Map.of("same", old, "changed", old, "removed", old, "", old));
        map.put("leased", old, LeaseOptions.ttl(TTL));
        nodes().storeBytes(map.topic(), "broken", new byte[] {'{'});
        Version before = nodes().storeBytes(map.topic(), "repaired", new byte[] {'{'});
        Map<String, Basket> table =
                Map.of("same", old, "changed", Basket.of("new"), "added", old, "repaired", old, "leased", old);

        map.replaceContents(table);
        map.replaceContents(table);

        assertThat(new HashMap<>(map.asMapOfCopies()))
                .usingRecursiveComparison()
                .isEqualTo(table);
        assertThat(nodes().log(map.topic()))
                .filteredOn(change -> change.version().isNewerThan(before))
                .extracting(Change::key)
                .containsExactlyInAnyOrder("", "added", "broken", "changed", "leased", "removed", "repaired");
    }

    @Test
    @DisplayName("S45: an undecodable entry counts and fails its reads, and put and remove repair it")
    void undecodableEntry() {
        SyncMap<Basket> stored = open(Basket.class);
        ConcurrentMap<String, Basket> map = stored.asMapOfCopies();
        Stream.of("a", "b").forEach(key -> nodes().storeBytes(stored.topic(), key, new byte[] {'{'}));

        assertThat(map.keySet()).containsExactly("a", "b");
        assertThatThrownBy(() -> List.copyOf(map.values())).isInstanceOf(UndecodableStateException.class);
        assertThatThrownBy(() -> map.putIfAbsent("a", new Basket())).isInstanceOf(UndecodableStateException.class);
        assertThatThrownBy(() -> map.replace("a", new Basket())).isInstanceOf(UndecodableStateException.class);
        map.put("a", new Basket());
        map.remove("b");

        assertThat(List.copyOf(map.values())).hasSize(1);
    }

    @Test
    @DisplayName("F59: without a good value, a view fails each call that would return it, and counts the entry")
    void undecodableEntryOfANewView() {
        SyncMap<Basket> stored = open(Basket.class);
        stored.put("good", Basket.of("tea"));
        nodes().storeBytes(stored.topic(), "broken", new byte[] {'{'});
        MapReplica<Basket> replica = stored.replica();
        DistributedSync<Basket> handle = stored.sync("broken");

        Stream.<Callable<?>>of(
                        handle::get,
                        () -> replica.get("broken"),
                        replica::entries,
                        () -> List.copyOf(replica.asMap().values()))
                .forEach(call -> assertThatThrownBy(call::call).isInstanceOf(UndecodableStateException.class));
        assertThat(stored.readAllAsync(""))
                .failsWithin(BOUND)
                .withThrowableThat()
                .withCauseInstanceOf(UndecodableStateException.class);
        assertThat(replica.get("good")).isPresent();
        assertThat(replica.size()).isEqualTo(2);
        assertThat(replica.asMap().keySet()).containsExactly("broken", "good");
        assertThat(replica.asMap().containsKey("broken")).isTrue();

        stored.remove("broken");
        assertThat(handle.versioned().present()).isFalse();
        assertThat(replica.entries()).containsOnlyKeys("good");
    }

    @Test
    @DisplayName("S45: a stream of the keys or values of a replica shows one moment")
    void replicaStreamsOneMoment() {
        SyncMap<String> stored = open(String.class);
        stored.put("a", "a");
        Map<String, String> replica = stored.replica().asMap();

        for (Collection<String> view : List.of(replica.keySet(), replica.values())) {
            Spliterator<String> elements = view.spliterator();
            long size = elements.getExactSizeIfKnown();
            stored.put("key" + size, "later");

            assertThat(StreamSupport.stream(elements, false).toList()).hasSize((int) size);
        }
        Spliterator<String> values = replica.values().spliterator();
        stored.remove("a");
        assertThat(StreamSupport.stream(values, false)).contains("a");
    }

    @Test
    @DisplayName("S46: a bad key or value fails before the first write")
    void badRow() {
        SyncMap<String> map = open(String.class);
        Map<String, String> badKey = table(300, "good");
        badKey.put("x".repeat(1_025), "good");
        Map<String, String> badValue = table(300, "good");
        badValue.put("last", null);

        for (Consumer<Map<String, String>> write :
                List.<Consumer<Map<String, String>>>of(map::putAll, map::replaceContents)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> write.accept(badKey))
                    .withMessageContaining("1024");
            assertThatNullPointerException()
                    .isThrownBy(() -> write.accept(badValue))
                    .withMessageContaining("'last'");
        }

        assertThat(nodes().head(map.topic()).revision()).isZero();
    }

    private <V> SyncMap<V> open(Class<V> type) {
        return nodes().open().map(Topic.of(nodes().newName(), type));
    }

    private static Map<String, String> table(int rows, String value) {
        Map<String, String> table = new LinkedHashMap<>();
        IntStream.range(0, rows).forEach(row -> table.put("key" + row, value));
        return table;
    }

    @Test
    @DisplayName("S59: an update creates an entry that equals the initial value, unless it returns its argument")
    void updateCreatesAnEntry() {
        record Seat(String state) {}
        SyncMap<Seat> seats =
                nodes().open().map(Topic.of(nodes().newName(), Seat.class).withInitial(() -> new Seat("free")));

        seats.update("unchanged", seat -> seat);
        Versioned<Seat> created = seats.update("built", seat -> new Seat("free"));

        assertThat(seats.asMap().keySet()).containsExactly("built");
        assertThat(seats.update("built", seat -> new Seat("free"))).isEqualTo(created);
    }
}
