package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.local.LocalSyncBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests which entries a node remembers for its updates of a large map, and what it reads to keep them current. */
class CachedEntriesTest {

    private static final Topic<String> TOPIC = Topic.of("carts", String.class).withInitial(() -> "");
    private static final List<String> KEYS =
            IntStream.range(0, 2_000).mapToObj(i -> "key" + i).toList();

    @AutoClose
    private final LocalSyncBackend store = LocalSyncBackend.create();

    @AutoClose
    private final RemoteBackend remote = new RemoteBackend(store);

    @AutoClose
    private final SyncService node = SyncService.using(new ForwardingSyncBackend(remote) {
        @Override
        public Optional<StoreAdmin> admin() {
            return store.admin();
        }
    });

    private final SyncMap<String> map = node.map(TOPIC);

    @Test
    @DisplayName("S47: a node that has updated each entry reads none again, and a lone one reads no log")
    void knownEntriesAreNotRead() {
        KEYS.forEach(this::append);

        KEYS.forEach(key -> assertThat(append(key)).containsExactly("+"));

        assertThat(remote.entriesRead()).isZero();
        assertThat(remote.changesRead()).isZero();
    }

    @Test
    @DisplayName("S47: a busy node learns the changes and removals of others from the log")
    void changesOfOthersComeFromTheLog() {
        KEYS.forEach(this::append);
        KEYS.subList(0, 50).forEach(this::append);
        remote.write(TOPIC, KEYS.subList(100, 200), "\"other\"");
        remote.remove(TOPIC, KEYS.subList(200, 300));
        append(KEYS.get(50));

        KEYS.subList(100, 200).forEach(key -> assertThat(append(key)).containsExactly("other"));
        KEYS.subList(200, 300).forEach(key -> assertThat(append(key)).containsExactly(""));

        assertThat(remote.entriesRead()).isZero();
        assertThat(remote.changesRead()).isEqualTo(201);
    }

    @Test
    @DisplayName("S47: a node that writes rarely reads its entries instead of the changes of busy nodes")
    void rareWriterReadsNoLog() {
        KEYS.forEach(this::append);

        for (String key : KEYS.subList(0, 20)) {
            remote.write(TOPIC, KEYS.subList(0, 200), "\"other\"");
            assertThat(append(key)).endsWith("other").hasSize(key.equals(KEYS.get(0)) ? 2 : 1);
        }

        assertThat(remote.changesRead()).isZero();
    }

    @Test
    @DisplayName("S47: a node with small entries rarely reads the large changes of others")
    void largeChangesLeaveADebt() {
        KEYS.forEach(this::append);

        for (String key : KEYS.subList(0, 100)) {
            remote.write(TOPIC, KEYS.subList(1_990, 2_000), '"' + "x".repeat(20_000) + '"');
            append(key);
        }

        assertThat(remote.changesRead()).isBetween(1, 100);
    }

    @Test
    @DisplayName("S47: updates that must read their entries read no log")
    void uselessCacheEarnsNoLog() {
        KEYS.forEach(this::append);

        for (String key : KEYS.subList(0, 100)) {
            remote.write(TOPIC, KEYS.subList(1_990, 2_000), "\"other\"");
            map.update(key, value -> value + "+", LeaseOptions.none());
        }

        assertThat(remote.changesRead()).isZero();
    }

    @Test
    @DisplayName("S47: large values and values that a node has only put stay out of its cache")
    void uselessEntriesAreNotCached() {
        List<String> large = KEYS.subList(0, 100);
        large.forEach(key -> map.update(key, value -> "x".repeat(3_000)));
        KEYS.subList(100, 1_000).forEach(key -> map.put(key, ""));

        KEYS.subList(0, 200).forEach(this::append);

        assertThat(remote.entriesRead()).isEqualTo(200);
    }

    @Test
    @DisplayName("S47: a put or a removal of the node replaces its cached entry")
    void ownWritesReachTheCache() {
        KEYS.forEach(this::append);
        map.put(KEYS.get(0), "put");
        map.remove(KEYS.get(1));
        KEYS.subList(2, 500).forEach(this::append);

        assertThat(append(KEYS.get(0))).containsExactly("put");
        assertThat(append(KEYS.get(1))).containsExactly("");
    }

    @Test
    @DisplayName("S37: a node forgets the cached entries of a topic that it has removed")
    void removalClearsTheCache() {
        KEYS.forEach(this::append);
        remote.remove(TOPIC, KEYS.subList(0, 10));

        node.removeTopic(TOPIC);

        assertThat(append(KEYS.get(0))).containsExactly("");
    }

    /** Updates the entry, and returns the input of each run. */
    private List<String> append(String key) {
        List<String> inputs = new ArrayList<>();
        map.update(key, value -> {
            inputs.add(value);
            return value + "+";
        });
        return inputs;
    }
}
