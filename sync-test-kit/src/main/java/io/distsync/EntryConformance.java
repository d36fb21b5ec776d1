package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.StaleTokenException;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the calls that keep the state of one user or order in an entry of a map. */
abstract class EntryConformance {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Counter ONE = Counter.of(1);
    private static final Counter TWO = Counter.of(2);

    abstract Nodes nodes();

    @Test
    @DisplayName("S4: an update with unchanged content is written if it changes the lease")
    void unchangedContentStillChangesTheLease() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        map.put("key", ONE, LeaseOptions.lease("old", HOUR));

        map.update("key", same -> same, LeaseOptions.lease("new", HOUR));
        assertThat(leaseOf(map, "key")).isEqualTo("new");
        Versioned<Counter> permanent = map.update("key", same -> same, LeaseOptions.none());
        assertThat(leaseOf(map, "key")).isNull();

        assertThat(map.update("key", same -> same, LeaseOptions.none())).isEqualTo(permanent);
    }

    @Test
    @DisplayName("S10: ttl starts again with each update, and ttlOnCreate only with a new entry")
    @Needs(STORE_TIME)
    void timeToLiveOnCreateIsNotExtended() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        LeaseOptions sliding = LeaseOptions.ttl(Duration.ofSeconds(100));
        LeaseOptions fixed = LeaseOptions.ttlOnCreate(Duration.ofSeconds(100));

        for (Counter value : List.of(ONE, TWO)) {
            map.update("sliding", any -> ONE, sliding);
            map.update("updated", any -> value, fixed);
            map.put("put", value, fixed);
            nodes().advance(Duration.ofSeconds(60));
        }

        eventually()
                .untilAsserted(() -> assertThat(map.read(Selection.first("", 9)).entries())
                        .extracting(MapEntry::key)
                        .containsExactly("sliding"));
        map.put("put", ONE, fixed);
        assertThat(leaseOf(map, "put")).isNotNull();
    }

    @Test
    @DisplayName("S58: expire with the present duration restarts the time without a change")
    @Needs(STORE_TIME)
    void expireRenewsThePresentDuration() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        SyncMap<Counter> other = nodes().open().map(map.topic());
        Duration idle = Duration.ofSeconds(100);
        Versioned<Counter> written = map.put("key", ONE, LeaseOptions.ttl(idle));

        nodes().advance(Duration.ofSeconds(60));
        assertThat(other.expire("key", idle)).isTrue();
        nodes().advance(Duration.ofSeconds(60));
        assertThat(join(map.expireAsync("key", idle))).isTrue();
        nodes().advance(Duration.ofSeconds(60));

        assertThat(map.get("key")).contains(written);
        nodes().advance(Duration.ofSeconds(60));
        assertThat(map.expire("key", idle)).isFalse();
        assertThat(map.get("key")).isEmpty();
    }

    @Test
    @Needs(ADMIN)
    @DisplayName("S58: expire sets another duration, keeps the latest value, and creates no entry")
    void expireSetsAnotherDuration() {
        assumeTrue(nodes().open().backend().admin().isPresent(), "the backend does not implement StoreAdmin");
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        map.update("key", any -> ONE);
        nodes().open().map(map.topic()).put("key", TWO);

        assertThat(map.expire("key", HOUR.multipliedBy(3))).isTrue();
        assertThat(join(map.expireAsync("key", HOUR))).isTrue();

        assertThat(map.get("key").orElseThrow().value()).isEqualTo(TWO);
        assertThat(map.timeToLive("key").orElseThrow()).isBetween(HOUR.dividedBy(2), HOUR);
        assertThat(map.expire("absent", HOUR)).isFalse();
        assertThat(map.get("absent")).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> map.expire("key", Duration.ZERO));
    }

    @Test
    @DisplayName("S58: expire refuses an entry with a renewable lease")
    void expireRefusesARenewableLease() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        map.put("key", ONE, LeaseOptions.ttl(HOUR));
        nodes().open().map(map.topic()).put("key", ONE, LeaseOptions.lease("holder", HOUR));

        assertThatExceptionOfType(RejectedException.class)
                .isThrownBy(() -> map.expire("key", HOUR))
                .withMessageContaining("keepAlive");

        assertThat(leaseOf(map, "key")).isEqualTo("holder");
    }

    @Test
    @DisplayName("S10: ttlOnCreate leaves the lease of an entry that another node has created, and a commit refuses it")
    void timeToLiveOnCreateKeepsAnExistingLease() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        LeaseOptions onCreate = LeaseOptions.ttlOnCreate(HOUR);
        map.remove("key"); // caches the absence
        nodes().open().map(map.topic()).put("key", ONE, LeaseOptions.lease("first", HOUR));

        map.put("key", TWO, onCreate);

        assertThat(leaseOf(map, "key")).isEqualTo("first");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.commit(commit -> commit.add("key", 1, onCreate)))
                .withMessageContaining("SyncMap.update");
    }

    @Test
    @DisplayName("S10: a conflated update keeps the lease of the write that it replaces")
    void conflationKeepsTheLease() {
        HeldNode held = nodes().openHeld(builder -> builder);
        SyncService node = held.service();
        SyncMap<Counter> map = node.map(nodes().counters().withConflation());
        held.hold(map.topic(), "key");
        var leased = map.putAsync("key", ONE, LeaseOptions.lease("id", HOUR));
        var updated = map.updateAsync("key", any -> TWO);
        held.release(map.topic(), "key");

        assertThat(join(leased)).isEqualTo(join(updated));
        assertThat(leaseOf(map, "key")).isEqualTo("id");
    }

    @Test
    @DisplayName("S9: exactly one putIfAbsent commits, and the others receive its entry")
    void onePutIfAbsentWins() {
        Topic<Counter> topic = nodes().counters();
        List<SyncMap<Counter>> maps =
                List.of(nodes().open().map(topic), nodes().open().map(topic));
        Map<Integer, CasResult<Counter>> results = new ConcurrentHashMap<>();

        Together.run(
                16,
                thread -> results.put(
                        thread,
                        maps.get(thread % 2)
                                .putIfAbsent("key", Counter.of(thread), LeaseOptions.lease("" + thread, HOUR))));

        Versioned<Counter> stored = maps.get(0).get("key").orElseThrow();
        assertThat(results.values()).extracting(CasResult::current).containsOnly(stored);
        assertThat(results.entrySet())
                .filteredOn(each -> each.getValue().isCommitted())
                .extracting(each -> "" + each.getKey())
                .containsExactly(leaseOf(maps.get(0), "key"));
    }

    @Test
    @DisplayName("F28: the first read of a handle or a replica returns what is stored")
    void firstReadReturnsWhatIsStored() throws InterruptedException {
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, ONE);
        nodes().rival(topic, "key", TWO);
        SyncService node = nodes().open();

        try (DistributedSync<Counter> state = node.sync(topic)) {
            assertThat(state.get()).isEqualTo(ONE);

            assertThat(state.changed(Duration.ZERO)).isFalse();
        }
        try (SyncMap<Counter> map = node.map(topic)) {
            assertThat(map.sync("key").get()).isEqualTo(TWO);
            assertThat(map.replica().get("key")).isEqualTo(map.get("key"));
        }
        try (SyncMap<Counter> map = node.map(topic)) {
            assertThat(join(map.syncAsync("key")).get()).isEqualTo(TWO);
            assertThat(join(map.replicaAsync()).entries()).containsOnlyKeys("", "key");
        }
        node.send(topic, TWO);
        nodes().rivalDelete(topic);
        assertThat(node.sync(topic).versioned().present()).isFalse();
    }

    @Test
    @DisplayName("F24: a handle on an entry follows only that entry, and shows this node's writes immediately")
    @Representative
    void handleFollowsOneEntry() {
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        DistributedSync<Counter> handle = join(map.syncAsync("mine"));
        Recorder<Counter> listener = new Recorder<>();
        handle.onChange(Delivery.EVERY, listener);

        nodes().rival(map.topic(), "mine", ONE);
        map.put("mine", TWO);
        map.put("other", Counter.of(8));
        map.put("", Counter.of(9));
        assertThat(handle.get()).isEqualTo(TWO);
        map.remove("mine");
        assertThat(handle.versioned().present()).isFalse();

        eventually().untilAsserted(() -> assertThat(listener.values()).containsExactly(ONE, TWO, Counter.ZERO));
        map.close();
        assertThat(handle.status().isCurrent()).isFalse();
    }

    @Test
    @DisplayName("S10: a handle writes its state or its entry, and an update keeps the lease")
    void handleWrites() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        DistributedSync<Counter> state = node.sync(map.topic());
        DistributedSync<Counter> entry = map.sync("key");
        map.put("key", ONE, LeaseOptions.lease("id", HOUR));

        assertThat(state.update(counter -> counter.plus(1))).isEqualTo(state.versioned());
        assertThat(join(entry.updateAsync(counter -> counter.plus(1)))).isEqualTo(entry.versioned());
        assertThat(leaseOf(map, "key")).isEqualTo("id");
        assertThat(List.of(state.get(), entry.get())).containsExactly(ONE, TWO);
        assertThat(entry.put(ONE)).isEqualTo(map.get("key").orElseThrow());
        assertThat(leaseOf(map, "key")).isNull();
        assertThat(join(state.putAsync(TWO))).isEqualTo(map.get("").orElseThrow());

        entry.close();
        assertThatExceptionOfType(ServiceClosedException.class).isThrownBy(() -> entry.put(TWO));
    }

    @Test
    @DisplayName("F24: the size and the keys of a replica are those of its entries, also ahead of the feed")
    void replicaCountsItsEntries() {
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, "stored", ONE);
        SyncMap<Counter> map = nodes().open().map(topic);
        MapReplica<Counter> replica = map.replica();
        assertThat(replica.size()).isOne();
        Random random = new Random(1);

        for (int i = 0; i < 60; i++) {
            String key = "k".repeat(random.nextInt(4));
            var unused = random.nextBoolean() ? map.put(key, ONE) : map.remove(key);
            assertThat(replica.keys())
                    .containsExactlyElementsOf(replica.entries().keySet());
            assertThat(replica.size()).isEqualTo(replica.entries().size());
        }
    }

    @Test
    @DisplayName("F9: a lambda receives the existing entries, and the differences after a reset")
    void lambdaReceivesSnapshotsAsChanges() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(256));
        SyncMap<Counter> map = node.map(nodes().counters());
        List.of("kept", "removed", "damaged").forEach(key -> map.put(key, ONE));
        List<String> received = new CopyOnWriteArrayList<>();
        Gate gate = nodes().gate();
        map.follow(Scope.entries(), Version.ABSENT, changes -> {
            gate.pass();
            changes.forEach(change -> received.add(change.cause() + " " + change.key()));
        });
        gate.awaitArrival();

        map.remove("removed");
        nodes().storeBytes(map.topic(), "damaged", new byte[] {'?'});
        for (int i = 0; i < 300; i++) {
            map.put("added", Counter.of(i));
        }
        eventually()
                .untilAsserted(
                        () -> assertThat(Nodes.listeners(node).get(0).lag()).isGreaterThan(256));
        // A write that has not reached the node's view yet would follow the snapshot as a further change.
        List<Counter> inView = new CopyOnWriteArrayList<>();
        map.follow(
                Scope.entries(),
                Version.ABSENT,
                changes ->
                        changes.forEach(change -> inView.add(change.versioned().value())));
        eventually().until(() -> inView.contains(Counter.of(299)));
        gate.open();

        eventually()
                .untilAsserted(() -> assertThat(received)
                        .containsExactly(
                                "WRITE kept", "WRITE removed", "WRITE damaged", "WRITE added", "DELETE removed"));
    }

    @Test
    @DisplayName("S34: updates and commits check every token of a Fence")
    void everyTokenOfAFenceIsChecked() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        FencingToken older = new FencingToken(1, 1);
        Fence both = new Fence(Map.of("first", older, "second", older));
        node.fencedUpdate(topic, both, any -> ONE);

        node.map(topic).commit(commit -> commit.fence(Fence.of("second", new FencingToken(1, 2))));

        assertThat(Nodes.failureOf(() -> node.fencedUpdateAsync(topic, both, any -> TWO)))
                .isInstanceOf(StaleTokenException.class)
                .hasMessageContaining("'second'");
        assertThat(node.map(topic)
                        .commit(commit -> commit.fence(both).put("", TWO))
                        .isCommitted())
                .isFalse();
        assertThat(node.fetchLatest(topic).orElseThrow().value()).isEqualTo(ONE);
    }

    private static @Nullable String leaseOf(SyncMap<?> map, String key) {
        return map.read(Selection.keys(key)).entries().get(0).leaseId();
    }
}
