package io.distsync;

import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the calls of a map that read, write or remove many entries, and the time to live of an entry. */
abstract class ManyEntriesConformance {

    private static final Duration TTL = Duration.ofMinutes(10);

    abstract Nodes nodes();

    @Test
    @DisplayName("S55: getAll returns the existing entries in the order of any number of keys")
    void getAll() {
        SyncMap<Integer> map = filled(1_200);
        List<String> keys =
                IntStream.range(-1, 2_500).mapToObj(i -> key(2_400 - i)).toList();

        assertThat(map.getAll(List.of(key(7), "absent", key(3), key(7))))
                .containsExactly(Map.entry(key(7), 7), Map.entry(key(3), 3));
        assertThat(List.copyOf(map.getAll(keys).values()))
                .hasSize(1_200)
                .isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(map.getAll(List.of())).isEmpty();
    }

    @Test
    @DisplayName("S55: getAll shows one moment")
    void getAllDuringTransfers() {
        SyncMap<Integer> map = filled(1_000);
        SyncMap<Integer> other = nodes().open().map(map.topic());
        List<String> keys = List.copyOf(map.asMap().keySet());

        Together.run(2, thread -> {
            for (int i = 1; i <= 10; i++) {
                int amount = i;
                if (thread == 0) {
                    other.commit(commit -> commit.put(key(0), amount).put(key(999), 999 - amount));
                } else {
                    assertThat(map.getAll(keys).values().stream()
                                    .mapToInt(value -> value)
                                    .sum())
                            .isEqualTo(499_500);
                }
            }
        });
    }

    @Test
    @DisplayName("S55: the calls for a prefix read and remove exactly its entries")
    void prefix() {
        SyncMap<Integer> map = filled(1_100);
        map.putAll(Map.of("", -1, "j", -2, "k", -3, "l", -4));

        assertThat(map.readAll("k").entries())
                .hasSize(1_101)
                .startsWith(map.read(Selection.keys("k")).entries().get(0));
        assertThat(map.removeByPrefix("k")).isEqualTo(1_101);
        assertThat(map.removeByPrefix("k")).isZero();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.removeByPrefix(""))
                .withMessageContaining("clear()");
        assertThat(map.asMap().keySet()).containsExactly("", "j", "l");
    }

    @Test
    @DisplayName("S55: the removal of a prefix voids only the loads of its keys")
    void removalOfAPrefixDuringLoads() {
        SyncMap<Integer> map = filled(0);

        Stream.of("a/1", "b/1")
                .forEach(key -> map.asMap().computeIfAbsent(key, same -> (int) map.removeByPrefix("a/")));

        assertThat(map.asMap().keySet()).containsExactly("b/1");
    }

    @Test
    @Needs({ADMIN, STORE_TIME})
    @DisplayName("S56: the time to live is that of the lease, and is empty without one")
    void timeToLive() {
        assumeAdmin();
        SyncMap<Integer> map = filled(1);
        map.put("leased", 1, LeaseOptions.ttl(TTL));

        assertThat(map.timeToLive("leased").orElseThrow()).isBetween(TTL.minusMinutes(1), TTL);
        assertThat(map.timeToLive(key(0))).isEmpty();
        assertThat(Nodes.join(map.timeToLiveAsync("absent"))).isEmpty();
        nodes().advance(Duration.ofMinutes(4));
        assertThat(Nodes.join(map.timeToLiveAsync("leased")).orElseThrow())
                .isBetween(Duration.ofMinutes(5), Duration.ofMinutes(6));
        nodes().advance(TTL);
        assertThat(map.timeToLive("leased")).isEmpty();
    }

    @Test
    @Needs(ADMIN)
    @DisplayName("S46: putAll with ttlOnCreate gives only the new entries a time to live")
    void putAllWithTtlOnCreate() {
        assumeAdmin();
        SyncMap<Integer> map = filled(1);
        map.put("window", 1, LeaseOptions.ttl(TTL));

        map.asMap(LeaseOptions.ttlOnCreate(Duration.ofDays(1))).putAll(Map.of(key(0), 5, "window", 6, "new", 7));

        assertThat(map.asMap()).isEqualTo(Map.of(key(0), 5, "window", 6, "new", 7));
        assertThat(map.timeToLive(key(0))).isEmpty();
        assertThat(map.timeToLive("window").orElseThrow()).isLessThanOrEqualTo(TTL);
        assertThat(map.timeToLive("new").orElseThrow()).isGreaterThan(TTL);
    }

    @Test
    @DisplayName("S57: replaceAll and removeIf lose no write of another node to an entry of their piece")
    void conflictInsideAPiece() {
        SyncMap<Integer> map = filled(4);

        map.asMap().replaceAll((key, value) -> {
            if (value == 3) {
                nodes().rival(map.topic(), key(1), 100);
                nodes().commit(map.topic(), List.of(), Mutation.delete(key(2)));
            }
            return value + 10;
        });
        assertThat(map.asMap().values()).containsExactly(10, 110, 13);

        assertThat(map.asMap().values().removeIf(value -> {
                    if (value == 13) {
                        nodes().rival(map.topic(), key(0), 200);
                    }
                    return value < 200;
                }))
                .isTrue();
        assertThat(map.asMap()).isEqualTo(Map.of(key(0), 200));
    }

    @Test
    @DisplayName("S57: a filter of keys removes no entry that was written after its test")
    void keyThatIsWrittenAfterItsTest() {
        SyncMap<Integer> map = filled(2);
        Set<String> active = new HashSet<>();

        map.asMap().keySet().removeIf(key -> {
            if (key.equals(key(1))) {
                active.add(key(0));
                nodes().rival(map.topic(), key(0), 99);
            }
            return !active.contains(key);
        });

        assertThat(map.asMap()).isEqualTo(Map.of(key(0), 99));
    }

    @Test
    @DisplayName("S57: the result of a slow function is written before the next one runs")
    void slowFunction() {
        VirtualTime time = new VirtualTime();
        SyncMap<Integer> map =
                nodes().open(builder -> builder.time(time)).map(filled(3).topic());
        List<Long> revisions = new ArrayList<>();

        map.asMap().replaceAll((key, value) -> {
            revisions.add(nodes().head(map.topic()).revision());
            time.advance(Duration.ofMillis(100));
            return value + 1;
        });

        assertThat(revisions).containsExactly(3L, 4L, 5L);
    }

    @Test
    @DisplayName("S57: the caller receives the exception of a filter that has restored the interrupt flag")
    void interruptedFilter() {
        ConcurrentMap<String, Integer> map = filled(2).asMap();

        assertThatThrownBy(() -> map.values().removeIf(value -> {
                    if (value == 1) {
                        Thread.currentThread().interrupt();
                        throw new IllegalStateException("interrupted");
                    }
                    return true;
                }))
                .isInstanceOf(IllegalStateException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(map.values()).containsExactly(1);
    }

    @Test
    @DisplayName("S57: a filter or a function that reads its map sees the effects on the earlier entries")
    void functionSeesEarlierEffects() {
        ConcurrentMap<String, Integer> map = filled(10).asMap();

        map.keySet().removeIf(key -> map.size() > 3);
        map.replaceAll((key, value) -> value + map.getOrDefault(key(value - 1), 0));

        assertThat(map.values()).containsExactly(7, 15, 24);
    }

    @Test
    @DisplayName("S57: the effects on the earlier entries remain if a filter or a function throws")
    void functionThatThrows() {
        ConcurrentMap<String, Integer> map = filled(4).asMap();

        assertThatThrownBy(() -> map.replaceAll((key, value) -> value + 6 / (2 - value)))
                .isInstanceOf(ArithmeticException.class);
        assertThat(map.values()).containsExactly(3, 7, 2, 3);
        assertThatThrownBy(() -> map.values().removeIf(value -> 6 / (value - 2) > 0))
                .isInstanceOf(ArithmeticException.class);
        assertThat(map.values()).containsExactly(2, 3);
    }

    @Test
    @Needs(ADMIN)
    @DisplayName("S57: replaceAll writes no unchanged entry, unless it renews its lease")
    void replaceAllOfUnchangedValues() {
        assumeAdmin();
        SyncMap<Integer> map = filled(2);
        Version head = nodes().head(map.topic());

        map.asMap().replaceAll((key, value) -> value);
        assertThat(nodes().head(map.topic())).isEqualTo(head);
        map.asMap(LeaseOptions.ttl(TTL)).replaceAll((key, value) -> value);
        map.asMap().replaceAll((key, value) -> value + 1);
        assertThat(map.timeToLive(key(1))).isPresent();
    }

    @Test
    @DisplayName("S45: the removal of given keys reports whether one existed, and follows the comparator of a set")
    void removalOfKeys() {
        Set<String> keys = filled(3).asMap().keySet();
        Set<String> anyCase = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        anyCase.add("K0001");

        assertThat(keys.removeAll(List.of("absent", "x".repeat(2_000)))).isFalse();
        assertThat(keys.removeAll(List.of("absent", key(0), key(0)))).isTrue();
        assertThat(keys.removeAll(anyCase)).isTrue();
        assertThat(keys).containsExactly(key(2));
    }

    @Test
    @DisplayName("S55: each call that takes a key refuses one above the limit")
    void oversizedKeys() {
        SyncMap<Integer> map = filled(0);
        String key = "x".repeat(1_025);

        assertThatIllegalArgumentException().isThrownBy(() -> map.readAsync(Selection.first(key, 1)));
        assertThatIllegalArgumentException().isThrownBy(() -> map.readAllAsync(key));
        Stream.<Callable<?>>of(
                        () -> map.read(Selection.keys(key)),
                        () -> map.read(Selection.first(key, 1)),
                        () -> map.read(new Selection.Range("", key, 1, Selection.Order.ASCENDING)),
                        () -> map.commit(commit -> commit.select(Selection.keys(key))),
                        () -> map.keepAlive(List.of(new Lease(map.topic().name(), key, "id"))),
                        () -> map.readAll(key),
                        () -> map.getAll(List.of(key)),
                        () -> map.removeByPrefix(key),
                        () -> map.timeToLive(key))
                .forEach(call -> assertThatIllegalArgumentException()
                        .isThrownBy(call::call)
                        .withMessageContainingAll("1024", "1025"));
    }

    private SyncMap<Integer> filled(int entries) {
        SyncMap<Integer> map = nodes().open().map(Topic.of(nodes().newName(), Integer.class));
        map.putAll(IntStream.range(0, entries).boxed().collect(Collectors.toMap(ManyEntriesConformance::key, i -> i)));
        return map;
    }

    private static String key(int number) {
        return String.format(Locale.ROOT, "k%04d", number);
    }

    private void assumeAdmin() {
        assumeTrue(nodes().open().backend().admin().isPresent(), "the backend does not implement StoreAdmin");
    }
}
