package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.Together.queue;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests {@link SyncMap#updateAll}. */
abstract class UpdateAllConformance {

    private static final List<String> PAIR = List.of("a", "b");

    /** A mutable value. */
    record Basket(List<String> items) {}

    abstract Nodes nodes();

    @Test
    @DisplayName("S51: one commit changes, adds and removes entries, and an absent key has no initial value")
    @Representative
    void changesAddsAndRemoves() {
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = nodes().open().map(topic);
        map.putAll(Map.of("changed", Counter.of(1), "removed", Counter.of(2), "read", Counter.of(3)));
        Version before = nodes().head(topic);

        Map<String, Counter> after =
                map.updateAll(List.of("changed", "removed", "read", "added", "absent", "read"), entries -> {
                    assertThat(entries).containsOnlyKeys("changed", "removed", "read");
                    entries.merge("changed", entries.get("read"), (one, other) -> one.plus(other.value()));
                    entries.put("added", entries.remove("removed"));
                });

        Map<String, Counter> expected = Map.of("changed", Counter.of(4), "read", Counter.of(3), "added", Counter.of(2));
        assertThat(after).isEqualTo(expected);
        assertThat(Map.copyOf(map.asMap())).isEqualTo(expected);
        assertThat(nodes().log(topic))
                .filteredOn(change -> change.version().isNewerThan(before))
                .extracting(Change::count)
                .containsExactly(3, 3, 3);
    }

    @Test
    @DisplayName("S26, S51: a key that was only read is checked, and the exception of an outdated run is discarded")
    void keyThatWasOnlyReadIsChecked() {
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = nodes().open().map(topic);
        map.put("a", Counter.ZERO);
        map.put("b", Counter.ZERO);
        nodes().rival(topic, "b", Counter.of(5));
        assertThat(map.updateAll(PAIR, entries -> entries.put("a", entries.get("b"))))
                .containsEntry("a", Counter.of(5));
        nodes().rival(topic, "b", Counter.of(6));

        var after = map.updateAllAsync(PAIR, entries -> assertThat(entries).containsEntry("b", Counter.of(6)));

        assertThat(join(after)).isEqualTo(Map.of("a", Counter.of(5), "b", Counter.of(6)));
    }

    @Test
    @DisplayName("S51: a function that throws, uses another key or exceeds the size limit writes nothing")
    void failedFunctionWritesNothing() {
        Topic<Counter> topic = nodes().counters();
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(topic);
        Version head = map.put("a", Counter.ZERO).version();

        assertThatThrownBy(() -> map.updateAll(PAIR, entries -> {
                    entries.remove("a");
                    throw new ArithmeticException("refused");
                }))
                .hasMessage("refused");
        assertThatThrownBy(() ->
                        map.updateAll(PAIR, entries -> entries.put("a", entries.getOrDefault("c", Counter.of(1)))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'c'", "not named");
        if (node.backend().info().serializes()) {
            Counter large = new Counter(0, "x".repeat(node.backend().info().maxPayloadBytes() * 2 / 3));
            assertThatThrownBy(() -> map.updateAll(PAIR, entries -> PAIR.forEach(key -> entries.put(key, large))))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("sync.max-payload-size");
        }

        assertThat(nodes().head(topic)).isEqualTo(head);
    }

    @Test
    @DisplayName("S51: concurrent calls take from 0 to 256 keys each")
    void limitsOfTheKeys() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        List<String> keys = IntStream.range(0, 600).mapToObj(i -> "key" + i).toList();

        Together.run(5, thread -> {
            List<String> own = keys.subList(thread * 80, thread * 80 + 256);
            map.updateAll(
                    own, entries -> own.forEach(key -> entries.merge(key, Counter.of(1), (old, one) -> old.plus(1))));
        });

        assertThat(map.asMap().values().stream().mapToLong(Counter::value).sum())
                .isEqualTo(5 * 256);
        assertThat(map.updateAll(List.of(), Map::clear)).isEmpty();
        assertThatThrownBy(() -> map.updateAll(keys.subList(0, 257), Map::clear))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("256", "257");
    }

    @Test
    @DisplayName("S35, S51: a function may change a value in place, even an immutable list that this node has written")
    void changesInPlace() {
        Topic<Basket> topic = Topic.of(nodes().newName(), Basket.class);
        SyncMap<Basket> map = nodes().open().map(topic);
        map.put("a", new Basket(List.of("tea")));
        map.put("b", new Basket(new ArrayList<>()));

        map.updateAll(
                PAIR,
                entries -> requireNonNull(entries.get("b"))
                        .items()
                        .add(requireNonNull(entries.get("a")).items().remove(0)));

        assertThat(Map.copyOf(nodes().open().map(topic).asMap()))
                .isEqualTo(Map.of("a", new Basket(List.of()), "b", new Basket(List.of("tea"))));
    }

    @Test
    @DisplayName(
            "S10, S51: an entry keeps its lease, and lease options apply only to the entries that the function puts")
    void leases() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        LeaseOptions hour = LeaseOptions.ttl(Duration.ofHours(1));
        map.put("a", Counter.ZERO, hour);
        map.putAll(Map.of("b", Counter.ZERO, "read", Counter.ZERO));

        map.updateAll(PAIR, entries -> entries.replaceAll((key, value) -> value.plus(1)));
        assertThat(leased(map)).containsExactly("a");
        map.updateAll(
                List.of("b", "c", "read"),
                entries -> {
                    entries.put("b", entries.get("b"));
                    entries.put("c", entries.get("read"));
                },
                hour);
        assertThat(leased(map)).containsExactly("a", "b", "c");
        join(map.updateAllAsync(PAIR, entries -> entries.put("a", entries.get("a")), LeaseOptions.none()));
        assertThat(leased(map)).containsExactly("b", "c");
    }

    @Test
    @DisplayName("S50, S51: a slow function delays only the calls that share a key with it, and those behind them")
    void slowFunctionDelaysOnlyItsKeys() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        Gate gate = nodes().gate();
        var slow = Together.start(
                "slow",
                () -> map.updateAll(PAIR, entries -> {
                    gate.pass();
                    entries.put("b", Counter.of(1));
                }));
        gate.awaitArrival();
        var sharing = queue(() -> map.updateAll(List.of("c", "b"), entries -> entries.put("c", entries.get("b"))));
        var behind = queue(() -> map.update("c", value -> value.plus(10)));

        assertThat(map.updateAll(List.of("d", "e"), entries -> entries.put("d", Counter.ZERO)))
                .containsOnlyKeys("d");

        gate.open();
        slow.result();
        assertThat(sharing.result()).containsEntry("c", Counter.of(1));
        assertThat(behind.result().value()).isEqualTo(Counter.of(11));
    }

    @Test
    @DisplayName(
            "S38, S51: nodes transfer between overlapping accounts without a failure, and each reader sees the total")
    @Representative
    void overlappingTransfers() {
        Topic<Counter> topic = nodes().counters();
        List<SyncMap<Counter>> maps =
                Stream.generate(() -> nodes().open().map(topic)).limit(3).toList();
        List<String> accounts = List.of("a", "b", "c", "d", "e");
        accounts.forEach(key -> maps.get(0).put(key, Counter.of(100)));
        Map<String, Long> expected = new ConcurrentHashMap<>();

        Together.run(9, thread -> {
            SyncMap<Counter> map = maps.get(thread % 3);
            Random random = new Random(thread);
            for (int i = 0; i < 12; i++) {
                String from = accounts.get(random.nextInt(5));
                String to = accounts.get(random.nextInt(5));
                Consumer<Map<String, Counter>> transfer = entries -> {
                    entries.put(from, requireNonNull(entries.get(from)).plus(-1));
                    entries.put(to, requireNonNull(entries.get(to)).plus(1));
                };
                var unused = thread < 6
                        ? map.updateAll(List.of(from, to), transfer)
                        : join(map.updateAllAsync(List.of(from, to), transfer));
                expected.merge(from, -1L, Long::sum);
                expected.merge(to, 1L, Long::sum);
                Collection<Counter> read = map.updateAll(i % 4 == 0 ? accounts : List.of(), entries -> {})
                        .values();
                assertThat(read.stream().mapToLong(Counter::value).sum()).isEqualTo(100L * read.size());
            }
        });

        expected.forEach((key, moved) -> assertThat(maps.get(0).asMap()).containsEntry(key, Counter.of(100 + moved)));
    }

    private static List<String> leased(SyncMap<Counter> map) {
        return map.read(Selection.first("", 10)).entries().stream()
                .filter(entry -> entry.leaseId() != null)
                .map(MapEntry::key)
                .toList();
    }
}
