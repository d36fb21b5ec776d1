package io.distsync;

import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;

/** Counts the requests of the everyday calls of one thread. Each call uses a key that the node has not touched, unless its name says otherwise. */
public final class RoundTripCounts {

    private static final int WARM_UP = 2;
    private static final int CALLS = 3;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final LeaseOptions TTL = LeaseOptions.ttl(HOUR);
    private static final Row ROW = new Row(7);

    private final SyncService node;
    private final SyncService other;
    private final LongSupplier requests;
    private final SoftAssertions softly = new SoftAssertions();
    private int topics;

    record Row(long cents) {
        Row next() {
            return new Row(cents + 1);
        }
    }

    /** @param requests returns the number of requests that the node has sent */
    public RoundTripCounts(SyncService node, SyncService other, LongSupplier requests) {
        this.node = node;
        this.other = other;
        this.requests = requests;
    }

    public void assertAll() {
        newKeys();
        List.of(LeaseOptions.none(), TTL).forEach(this::oldKeys);
        sameKey();
        softly.assertAll();
    }

    private void newKeys() {
        onNew("put", 1, (map, key) -> map.put(key, ROW));
        onNew("put with a time to live", 1, (map, key) -> map.put(key, ROW, TTL));
        onNew("putIfAbsent", 1, (map, key) -> map.putIfAbsent(key, ROW));
        onNew("putIfAbsent with a time to live", 1, (map, key) -> map.putIfAbsent(key, ROW, TTL));
        onNew("update", 2, (map, key) -> map.update(key, Row::next));
        onNew("update with ttlOnCreate", 2, (map, key) -> map.update(key, Row::next, LeaseOptions.ttlOnCreate(HOUR)));
        onNew(
                "commit",
                1,
                (map, key) -> map.commit(commit -> commit.expectAbsent(key).put(key, ROW)));
        onNew("asMap put", 2, (map, key) -> map.asMap().put(key, ROW));
        onNew("asMap put with a time to live", 2, (map, key) -> map.asMap(TTL).put(key, ROW));
        onNew("asMap putIfAbsent", 2, (map, key) -> map.asMap().putIfAbsent(key, ROW));
        onNew("asMap computeIfAbsent", 3, (map, key) -> map.asMap().computeIfAbsent(key, same -> ROW));
        onNew("asMap merge", 2, (map, key) -> map.asMap().merge(key, ROW, (stored, given) -> stored.next()));
    }

    private void oldKeys(LeaseOptions lease) {
        onOld("get", lease, 1, SyncMap::get);
        onOld("put", lease, 1, (map, key) -> map.put(key, ROW.next()));
        onOld("update", lease, 2, (map, key) -> map.update(key, Row::next));
        onOld("update with a time to live", lease, 2, (map, key) -> map.update(key, Row::next, TTL));
        onOld("update without a change", lease, 2, (map, key) -> map.update(key, same -> same));
        onOld("putIfAbsent", lease, 2, (map, key) -> map.putIfAbsent(key, ROW));
        onOld("remove", lease, 1, SyncMap::remove);
        onOld("asMap put", lease, 2, (map, key) -> map.asMap().put(key, ROW.next()));
        onOld("asMap putIfAbsent", lease, 2, (map, key) -> map.asMap().putIfAbsent(key, ROW));
        onOld("asMap remove", lease, 2, (map, key) -> map.asMap().remove(key));
    }

    private void sameKey() {
        Topic<Row> state = topic();
        count("update of a state", 1, i -> node.optimisticUpdate(state, Row::next));
        Topic<Row> idle = topic().withIdleExpiry(HOUR);
        count("update of a state with an idle expiry", 1, i -> node.optimisticUpdate(idle, Row::next));
        SyncMap<Row> hot = node.map(topic());
        hot.put("key", ROW, TTL);
        count("update of one key with a time to live", 1, i -> hot.update("key", Row::next));
        SyncMap<Row> limit = node.map(topic());
        count(
                "update of one key with ttlOnCreate",
                1,
                i -> limit.update("key", Row::next, LeaseOptions.ttlOnCreate(HOUR)));
        try (SyncLocks locks = SyncLocks.using(node)) {
            count("one lock", 2, i -> locks.runWithLock("lock", HOUR, grant -> {}));
            count("a lock for each order", 2, i -> locks.runWithLock("order" + i, HOUR, grant -> {}));
        }
    }

    private Topic<Row> topic() {
        return Topic.of("rows" + ++topics, Row.class).withInitial(() -> new Row(0));
    }

    private void onNew(String name, int most, BiConsumer<SyncMap<Row>, String> call) {
        SyncMap<Row> map = node.map(topic());
        count(name + " of a new key", most, i -> call.accept(map, "key" + i));
    }

    private void onOld(String name, LeaseOptions lease, int most, BiConsumer<SyncMap<Row>, String> call) {
        Topic<Row> topic = topic();
        Map<String, Row> rows = new HashMap<>();
        IntStream.range(0, WARM_UP + CALLS).forEach(i -> rows.put("key" + i, ROW));
        other.map(topic).asMap(lease).putAll(rows);
        SyncMap<Row> map = node.map(topic);
        count(name + " of an old key with " + lease, most, i -> call.accept(map, "key" + i));
    }

    /** Takes the cheapest call, because a background request may fall into another one. */
    private void count(String name, int most, IntConsumer call) {
        IntStream.range(0, WARM_UP).forEach(call);
        long fewest = Long.MAX_VALUE;
        for (int i = WARM_UP; i < WARM_UP + CALLS; i++) {
            long before = requests.getAsLong();
            call.accept(i);
            fewest = Math.min(fewest, requests.getAsLong() - before);
        }
        softly.assertThat(fewest).as(name).isBetween(1L, (long) most);
    }
}
