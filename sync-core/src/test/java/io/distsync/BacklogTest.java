package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Scope;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.deployment.NodeState;
import io.distsync.internal.read.ViewReader;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a backlog counts what it alone holds: no more, so that listeners miss nothing, and no less, so that the heap suffices. */
@SlowTest
class BacklogTest {

    private static final int BUDGET = 1_000_000;

    /** The decoded values of this many changes take four budgets, and their JSON fits into one. */
    private static final int CHANGES = 400;

    private static final Topic<Board> BOARDS = Topic.of("boards", Board.class).withRetention(Retention.changes(256));

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final Gate gate = new Gate();
    private final Queue<MapChange<Board>> received = new ConcurrentLinkedQueue<>();

    @SuppressWarnings("NullAway.Init") // Each test calls open().
    private SyncService node;

    record Board(List<String> names, int counter) {

        Board {
            names = List.copyOf(names);
        }

        static Board withNewNames() {
            return new Board(IntStream.range(0, 200).mapToObj(i -> "n" + i).toList(), 0);
        }

        Board next() {
            return new Board(names, counter + 1);
        }
    }

    @AfterEach
    void close() {
        gate.open();
        node.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName(
            "F34: a blocked listener receives an import whose decoded values exceed the budget, and an update of each entry")
    void importAndUpdatesArrive(boolean isRemote) {
        SyncMap<Board> map = open(isRemote, 2 * BUDGET).map(BOARDS);
        block(map, Scope.entries());

        fill(map);
        IntStream.range(0, CHANGES).forEach(i -> map.update("key" + i, Board::next));

        assertReceives(2 * CHANGES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("F34: a removal does not count the initial value")
    void removalsArrive(boolean isRemote) {
        SyncMap<Board> map = open(isRemote, BUDGET).map(BOARDS.withInitial(Board::withNewNames));
        fill(map);
        block(map, Scope.entries());

        IntStream.range(0, CHANGES).forEach(i -> map.remove("key" + i));

        assertReceives(CHANGES);
    }

    @Test
    @DisplayName("F34: shared parts count once the store has replaced them")
    void replacedSharedPartsCount() {
        SyncMap<Board> map = open(false, BUDGET).map(BOARDS);
        fill(map);
        block(map, Scope.log());
        List<WeakReference<Board>> values = IntStream.range(0, CHANGES)
                .mapToObj(i ->
                        new WeakReference<>(map.update("key" + i, Board::next).value()))
                .toList();

        IntStream.range(0, CHANGES).forEach(i -> map.remove("key" + i));

        assertThat(countReachable(values)).isLessThan(CHANGES / 2);
    }

    @Test
    @DisplayName("F34: a value that its own commit replaces counts")
    void valueThatItsCommitReplacesCounts() {
        SyncMap<Board> map = open(false, BUDGET).map(BOARDS);
        block(map, Scope.log());

        List<WeakReference<Board>> values = IntStream.range(0, CHANGES)
                .mapToObj(i -> {
                    Board board = Board.withNewNames();
                    map.commit(commit -> commit.put("key", board).delete("key"));
                    return new WeakReference<>(board);
                })
                .toList();

        assertThat(countReachable(values)).isLessThan(CHANGES / 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("F34: consumers within the buffer keep no outdated map")
    void consumersWithinTheBufferKeepNoOutdatedMap(boolean isRemote) {
        SyncMap<Board> map = open(isRemote, BUDGET).map(BOARDS);
        fill(map);
        List<WeakReference<Board>> replaced = map.replica().entries().values().stream()
                .map(entry -> new WeakReference<>(entry.value()))
                .toList();
        block(map, Scope.entries());
        ViewReader<Board> browser = ViewReader.ofMap(map, "");
        browser.start(() -> false);
        assertThat(browser.restart()).isNotNull();

        fill(map);

        // The wait ends before that of the gate.
        eventually()
                .atMost(BOUND.dividedBy(2))
                .untilAsserted(() -> assertThat(countReachable(replaced)).isZero());
        assertThat(browser.scan()).isNull();
        assertThat(browser.hasGap()).isTrue();
        assertReceives(CHANGES);
    }

    private SyncService open(boolean isRemote, int budget) {
        SyncBackend backend = isRemote ? new RemoteBackend(store) : store;
        NodeState.of(backend).memoryBudget().setLimit(budget);
        node = SyncService.using(backend);
        return node;
    }

    private void block(SyncMap<Board> map, Scope scope) {
        Version head = map.put("start", new Board(List.of(), 0)).version();
        map.follow(scope, scope instanceof Scope.Log ? head : Version.ABSENT, changes -> {
            if (gate.isReached()) {
                received.addAll(changes);
            } else if (changes.get(0).key().equals("gate")) {
                gate.pass();
            }
        });
        map.put("gate", new Board(List.of(), 0));
        gate.awaitArrival();
    }

    private static void fill(SyncMap<Board> map) {
        IntStream.range(0, CHANGES).forEach(i -> map.put("key" + i, Board.withNewNames()));
    }

    private void assertReceives(int changes) {
        gate.open();
        eventually().until(() -> !received.isEmpty());
        assertThat(Nodes.listeners(node)).allMatch(listener -> listener.resets() == 0);
        eventually().until(() -> received.size() == changes);
        assertThat(received)
                .allMatch(change -> change.versioned().value().names().size() == 200);
    }

    private static long countReachable(List<WeakReference<Board>> values) {
        System.gc();
        return values.stream().filter(value -> !value.refersTo(null)).count();
    }
}
