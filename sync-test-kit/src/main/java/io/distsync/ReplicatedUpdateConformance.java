package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Entry;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.testsupport.prerequisite.Prerequisite;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Updates on a node whose replica supplies the entries. */
abstract class ReplicatedUpdateConformance {

    record Narrow(long count) {}

    record Wide(long count, String extra) {}

    record Basket(long count, List<String> items) {}

    public static final class Bean {
        public long count;
    }

    private final AtomicInteger reads = new AtomicInteger();
    private final List<SyncService> services = new ArrayList<>();

    abstract Nodes nodes();

    @AfterEach
    void closeServices() {
        services.forEach(SyncService::close);
    }

    /** Returns the map of a node that allows no conflict, and whose replica receives no further change. */
    private <T> SyncMap<T> lagging(Topic<T> topic) {
        LateFeed feed = new LateFeed(nodes().open().backend(), Set.of(topic.name()));
        SyncBackend counting = new ForwardingSyncBackend(feed) {
            @Override
            public CompletionStage<Page> read(String name, Selection selection) {
                reads.addAndGet(selection.equals(Selection.none()) ? 0 : 1);
                return super.read(name, selection);
            }
        };
        SyncService node = SyncService.builder(counting)
                .timeout(Nodes.CALL_TIMEOUT)
                .maxConflicts(1)
                .build();
        services.add(node);
        Nodes.awaitCurrent(node.map(topic).replica());
        feed.start();
        return node.map(topic);
    }

    @Test
    @DisplayName("S47: an update takes its entry from the replica")
    void updateNeedsNoRead() {
        Topic<Counter> topic = nodes().counters();
        nodes().fill(topic, "k", 3);
        SyncMap<Counter> map = lagging(topic);

        assertThat(map.update("k0", counter -> counter.plus(1)).value()).isEqualTo(Counter.of(1));
        assertThat(map.asMap().computeIfPresent("k1", (key, counter) -> counter.plus(1)))
                .isEqualTo(Counter.of(2));
        assertThat(map.asMap().remove("k2")).isEqualTo(Counter.of(2));

        assertThat(reads).hasValue(services.get(0).backend().info().serializes() ? 0 : 3);
    }

    @Test
    @DisplayName("S26: no result, no-op or exception rests on a lagging replica")
    void outcomesIgnoreOutdatedEntries() {
        Topic<Integer> topic = Topic.of(nodes().newName(), Integer.class);
        SyncMap<Integer> other = nodes().open().map(topic);
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k");
        other.commit(commit -> keys.forEach(key -> commit.put(key, 0)));
        SyncMap<Integer> map = lagging(topic);
        other.commit(commit -> keys.forEach(key -> commit.put(key, 2)));

        assertThat(map.update("a", value -> value + 1).value()).isEqualTo(3);
        assertThat(map.update("b", value -> 8 / value).value()).isEqualTo(4);
        assertThat(map.update("c", value -> 0).value()).isZero();
        assertThat(map.compareAndSet("d", other.get("d").orElseThrow().version(), 5)
                        .isCommitted())
                .isTrue();
        assertThat(map.compute("e", found -> found.filter(value -> value > 0))).isPresent();
        assertThat(map.asMap().remove("f", 0)).isFalse();
        assertThat(map.asMap().replace("g", 2, 6)).isTrue();
        assertThat(map.asMap().put("h", 7)).isEqualTo(2);
        assertThat(map.asMap().putIfAbsent("i", 8)).isEqualTo(2);
        assertThat(map.asMap().merge("j", 7, Integer::sum)).isEqualTo(9);
        assertThat(map.asMap().remove("k")).isEqualTo(2);

        assertThat(new TreeMap<>(other.asMap()).values()).containsExactly(3, 4, 0, 5, 2, 2, 6, 7, 2, 9);
    }

    @Test
    @DisplayName("S26: no outcome rests on an entry that only a lagging replica still has")
    void outcomesIgnoreRemovedEntries() {
        Topic<Counter> topic = nodes().counters();
        nodes().fill(topic, "k", 6);
        SyncMap<Counter> map = lagging(topic);
        nodes().open().map(topic).clear();

        assertThat(map.updateIfPresent("k0", counter -> counter.plus(1))).isEmpty();
        assertThat(map.asMap().replace("k1", Counter.ZERO)).isNull();
        assertThat(map.asMap().computeIfPresent("k2", (key, counter) -> counter))
                .isNull();
        assertThat(map.asMap().putIfAbsent("k3", Counter.ZERO)).isNull();
        assertThat(map.asMap().computeIfAbsent("k4", key -> Counter.ZERO)).isEqualTo(Counter.ZERO);
        assertThat(map.update("k5", counter -> counter.plus(1)).value()).isEqualTo(Counter.of(1));

        assertThat(map.asMap().keySet()).containsExactlyInAnyOrder("k3", "k4", "k5");
    }

    @Test
    @Needs(Prerequisite.SERIALIZES)
    void updateKeepsThePropertiesOfANewerNode() {
        SyncService node = nodes().open();

        String name = nodes().newName();
        SyncMap<Wide> newer = node.map(Topic.of(name, Wide.class));
        List.of("a", "b", "c").forEach(key -> newer.put(key, new Wide(0, "kept")));
        SyncMap<Narrow> older = lagging(Topic.of(name, Narrow.class));

        older.update("a", value -> new Narrow(1));
        older.update("b", value -> value, LeaseOptions.ttl(Duration.ofHours(1)));
        var unused = older.compareAndSet("c", newer.get("c").orElseThrow().version(), new Narrow(2));

        assertThat(newer.asMap().values())
                .containsExactlyInAnyOrder(new Wide(1, "kept"), new Wide(0, "kept"), new Wide(2, "kept"));
    }

    @Test
    void listsOfTheReplicaAndOfAnUpdateAreSeparate() {
        Topic<Basket> topic = Topic.of(nodes().newName(), Basket.class);
        Basket stored = new Basket(0, new ArrayList<>(List.of("x")));
        nodes().open().map(topic).putAll(Map.of("a", stored, "b", stored));
        SyncMap<Basket> map = lagging(topic);
        MapReplica<Basket> replica = map.replica();

        assertThat(replica.get("b").orElseThrow().value()).isEqualTo(stored);

        assertThatThrownBy(() -> map.update("b", basket -> {
                    basket.items().clear();
                    throw new IllegalStateException("refused");
                }))
                .hasMessage("refused");
        assertThat(replica.get("b").orElseThrow().value()).isEqualTo(stored);
    }

    @Test
    void beanChangesInPlace() {
        Topic<Bean> topic = Topic.of(nodes().newName(), Bean.class);
        SyncMap<Bean> other = nodes().open().map(topic);
        other.put("a", new Bean());

        lagging(topic).update("a", bean -> {
            bean.count++;
            return bean;
        });

        assertThat(other.get("a").orElseThrow().value().count).isOne();
    }

    @Test
    @DisplayName("S4: leases stay or end, and an unchanged entry without a lease is not written")
    void leasesStayOrEnd() {
        Topic<Counter> topic = nodes().counters();
        nodes().fill(topic, "k", 2);
        SyncMap<Counter> other = nodes().open().map(topic);
        List.of("kept", "cleared").forEach(key -> other.put(key, Counter.ZERO, LeaseOptions.ttl(Duration.ofHours(1))));
        SyncMap<Counter> map = lagging(topic);

        map.update("kept", counter -> counter.plus(1));
        Version head = map.update("k0", counter -> counter.plus(1)).version();
        map.update("k0", value -> value, LeaseOptions.none());
        map.update("k1", value -> value, LeaseOptions.none());
        assertThat(nodes().head(topic)).isEqualTo(head);

        map.update("cleared", value -> value, LeaseOptions.none());
        assertThat(Nodes.join(nodes().rawRead(topic)).entries())
                .filteredOn(entry -> entry.leaseId() != null)
                .extracting(Entry::key)
                .containsExactly("kept");
    }
}
