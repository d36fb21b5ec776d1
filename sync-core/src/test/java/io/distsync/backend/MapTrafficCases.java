package io.distsync.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts the requests and bytes that the calls for whole maps exchange with a real server. */
public abstract class MapTrafficCases {

    private static final String LARGE = "x".repeat(64_000);
    private static final Duration TTL = Duration.ofHours(1);

    /** Returns a node that sends nothing by itself. */
    protected abstract SyncService node();

    protected abstract CountingProxy link();

    @Test
    void keysTravelWithoutValues() {
        SyncMap<String> map = filled(200, LARGE);
        ConcurrentMap<String, String> view = map.asMap();

        assertCosts(1, 40_000, () -> assertThat(List.copyOf(view.keySet())).hasSize(200));
        assertCosts(1, 2_000, () -> assertThat(view.containsKey("k7")).isTrue());
        assertCosts(1, 2_000, () -> assertThat(view.isEmpty()).isFalse());
        assertCosts(
                1,
                2_000,
                () -> assertThat(view.keySet().removeAll(Set.of("k1", "k2", "k3")))
                        .isTrue());
        assertCosts(
                2,
                50_000,
                () -> assertThat(view.keySet().removeIf(key -> key.endsWith("9")))
                        .isTrue());
        assertCosts(2, 60_000, view::clear);
        assertThat(view.isEmpty()).isTrue();
    }

    @Test
    void removalOfManyKeysFromASmallMapReadsThatMap() {
        ConcurrentMap<String, String> view = filled(3, "value").asMap();

        assertCosts(
                3,
                3_000,
                () -> assertThat(view.keySet().removeAll(table(50_000, "").keySet()))
                        .isTrue());
    }

    @Test
    void removalOfAPrefixReadsOnlyItsKeys() {
        SyncMap<String> map = filled(200, LARGE);

        assertCosts(2, 6_000, () -> assertThat(map.removeByPrefix("k7")).isEqualTo(11));
    }

    @Test
    void removalOfATopicReadsNoValue() {
        SyncMap<String> map = filled(200, LARGE);

        assertCosts(12, 80_000, () -> node().removeTopic(map.topic()));
    }

    @Test
    void sizeOfEntriesWithATimeToLiveTakesOneRequest() {
        ConcurrentMap<String, String> view = filled(0, "").asMap(LeaseOptions.ttl(TTL));
        view.putAll(table(10_000, "value"));

        assertCosts(1, 2_000, () -> assertThat(view.size()).isEqualTo(10_000));
    }

    @Test
    void writesOfEachEntryShareCommits() {
        SyncMap<String> map = filled(500, "old");

        assertCosts(
                30, 1_000_000, () -> map.asMap(LeaseOptions.ttlOnCreate(TTL)).putAll(table(1_000, "new")));
        assertCosts(30, 1_000_000, () -> map.asMap().replaceAll((key, value) -> value + "er"));
        assertCosts(30, 1_000_000, () -> map.asMap().values().removeIf("newer"::equals));
        assertThat(map.asMap().isEmpty()).isTrue();
    }

    @Test
    void givenEntriesAreTestedWithoutAPassOverTheMap() {
        ConcurrentMap<String, String> view = filled(3_000, "value").asMap();

        assertCosts(
                2,
                3_000,
                () -> assertThat(view.entrySet().removeAll(Set.of(Map.entry("k2999", "value"))))
                        .isTrue());
    }

    @Test
    void manyElementsAreTestedInFewRequests() {
        ConcurrentMap<String, String> view = filled(300, "value").asMap();
        Map<String, String> table = table(300, "value");

        assertCosts(
                2,
                60_000,
                () -> assertThat(view.keySet().equals(table.keySet())).isTrue());
        assertCosts(
                10,
                60_000,
                () -> assertThat(view.entrySet().containsAll(table.entrySet())).isTrue());
        assertCosts(
                1,
                60_000,
                () -> assertThat(view.values().containsAll(table.values())).isTrue());
        assertThat(view.keySet().containsAll(List.of("k1", "absent"))).isFalse();
        assertThat(view.entrySet()
                        .containsAll(Map.of("k1", "value", "k2", "other").entrySet()))
                .isFalse();
        assertThat(view.values().containsAll(List.of("value", "other"))).isFalse();
    }

    private SyncMap<String> filled(int entries, String value) {
        SyncMap<String> map = node().map(Topic.of("map", String.class));
        map.putAll(table(entries, value));
        return map;
    }

    private static Map<String, String> table(int entries, String value) {
        return IntStream.range(0, entries).boxed().collect(Collectors.toMap(i -> "k" + i, i -> value));
    }

    /** Returns the requests of the calls, without those that load scripts or announce commits. */
    protected abstract long requests(Traffic traffic);

    private void assertCosts(int requests, int receivedBytes, Runnable call) {
        link().reset();
        call.run();
        Traffic traffic = link().traffic();
        assertThat(requests(traffic)).as("%s", traffic).isBetween(1L, (long) requests);
        assertThat(traffic.bytesReceived()).as("%s", traffic).isLessThan(receivedBytes);
    }
}
