package io.distsync.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LoggedEvents;
import io.distsync.RemoteBackend;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.BackendUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests from which entry the function of a holder starts. The node's copy has the value 1, and the store has 2. */
@Timeout(60)
@SuppressWarnings("NullAway.Init") // Each test calls start() first.
class HolderFunctionsTest {

    private static final String UNCONFIRMED = "sync.lock.read_unconfirmed";
    private static final Topic<Integer> TOPIC = Topic.of("stock", Integer.class).withInitial(() -> 0);
    private static final List<String> OTHER_KEYS =
            IntStream.range(0, 200).mapToObj(i -> "other" + i).toList();

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final RemoteBackend remote = new RemoteBackend(store);
    private final List<Selection> reads = new CopyOnWriteArrayList<>();
    private volatile Supplier<CompletableFuture<Void>> beforeRead = () -> CompletableFuture.completedFuture(null);

    private final SyncBackend backend = new ForwardingSyncBackend(remote) {
        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            if (!topic.equals(TOPIC.name())) {
                return super.read(topic, selection);
            }
            reads.add(selection);
            return beforeRead.get().thenCompose(ready -> super.read(topic, selection));
        }
    };

    private SyncService node;
    private SyncLocks locks;
    private SyncMap<Integer> map;

    private void start(boolean confirmsReads) {
        node = SyncService.builder(backend)
                .timeout(BOUND)
                .confirmReads(confirmsReads)
                .build();
        locks = SyncLocks.using(node);
        map = node.map(TOPIC);
        remote.write(TOPIC, List.of("", "key"), "1");
        map.replicaAsync().join();
        node.syncAsync(TOPIC).join();
        remote.holdFeed();
        remote.write(TOPIC, List.of("", "key"), "2");
        reads.clear();
    }

    @AfterEach
    void close() {
        locks.close();
        node.close();
        remote.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "key"})
    @DisplayName("L24: a holder reads an entry once for all its updates, and each new grant reads it again")
    void oneReadForEachGrant(String key) {
        start(true);

        assertThat(underLock("first", () -> List.of(inputs(key), inputs(key), inputs(key))))
                .containsExactly(List.of(2), List.of(3), List.of(4));
        assertThat(reads).hasSize(1);

        remote.write(TOPIC, List.of(key), "10");
        assertThat(underLock("second", () -> inputs(key))).containsExactly(10);
        assertThat(reads).hasSize(2);
        assertThat(logged.of(UNCONFIRMED)).isEmpty();
    }

    @Test
    @DisplayName("L24: updates of a few other keys cost a holder no further read")
    void otherUpdatesCauseNoFurtherRead() {
        start(true);

        underLock("lock", () -> {
            assertThat(inputs("key")).containsExactly(2);
            remote.releaseFeed();
            OTHER_KEYS.forEach(key -> map.put(key, 0));
            assertThat(inputs("key")).containsExactly(3);
            return true;
        });

        assertThat(reads).containsOnlyOnce(Selection.keys("key"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "key"})
    @DisplayName("L22: a holder does not return to a lagging view after a commit has made the node forget the entry")
    void forgottenEntryIsNotTakenFromALaggingView(String key) {
        start(true);

        underLock("lock", () -> {
            assertThat(inputs(key)).containsExactly(2);
            remote.releaseFeed();
            remote.holdFeed();
            map.commit(commit -> commit.put(key, 10));
            assertThat(inputs(key)).containsExactly(10);
            map.commit(commit -> commit.delete(key));
            assertThat(inputs(key)).containsExactly(0);
            return true;
        });
    }

    @Test
    void functionWithoutAConfirmingGrantStartsFromTheView() {
        start(false);

        assertThat(underLock("lock", () -> inputs("key"))).containsExactly(1, 2);
        assertThat(reads).isEmpty();
    }

    @Test
    void asynchronousFunctionOfAHolderStartsFromTheView() {
        start(true);

        assertThat(underLock(
                                "lock",
                                () -> map.updateAsync("key", value -> value + 1).join())
                        .value())
                .isEqualTo(3);
        assertThat(reads).isEmpty();
    }

    @Test
    @DisplayName("L23: a function does not start from the copy while its read fails")
    void readThatFails() {
        start(true);
        beforeRead = () -> reads.size() > 4
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new BackendUnavailableException("failing over"));

        assertThat(underLock("lock", () -> inputs("key"))).containsExactly(2);
    }

    private <R> R underLock(String name, Supplier<R> section) {
        return locks.withLock(name, BOUND, grant -> section.get());
    }

    /** Increments the entry, and returns the input of each run. */
    private List<Integer> inputs(String key) {
        List<Integer> inputs = new ArrayList<>();
        map.update(key, value -> {
            inputs.add(value);
            return value + 1;
        });
        return inputs;
    }
}
