package io.distsync.docs;

import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;

/**
 * The store for the examples of the manual. It serializes values and replies after a delay, because local mode hides a lost
 * write and a read that comes too early. A test runs its example on one node and checks the result on another.
 */
public final class ExampleCluster implements AutoCloseable {

    private static final Duration DELAY = Duration.ofMillis(3);

    private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();
    private final SyncBackend store;

    /** Creates an empty store. */
    public ExampleCluster() {
        this(LocalSyncBackend.create());
        closers.push(store::close);
    }

    /** Adds nodes to the store behind a backend, which stays open. */
    public ExampleCluster(SyncBackend backend) {
        store = backend.unwrap();
    }

    /** Returns a new connection to the store. */
    public SyncBackend connect() {
        SyncBackend connection = new SimulatedConnection(store, DELAY);
        closers.push(connection::close);
        return connection;
    }

    /** Starts a node that shares no object with the other nodes. */
    public SyncService node() {
        SyncService node =
                SyncService.builder(connect()).timeout(Duration.ofSeconds(30)).build();
        closers.push(node::close);
        return node;
    }

    /** Starts a node with a recipe, such as {@code SyncLocks::using}. The cluster closes both. */
    public <R extends AutoCloseable> R node(Function<SyncService, R> recipe) {
        R opened = recipe.apply(node());
        closers.push(() -> Assertions.assertDoesNotThrow(opened::close));
        return opened;
    }

    /** Returns the state as a new node reads it. */
    public <T> Optional<T> stored(Class<T> type) {
        return stored(Topic.of(type));
    }

    /** Returns the state as a new node reads it. */
    public <T> Optional<T> stored(Topic<T> topic) {
        return node().fetchLatest(topic).map(Versioned::value);
    }

    /** Returns the entries as a new node reads them. */
    public <V> Map<String, V> stored(SyncMap<V> map) {
        return node().map(map.topic()).readAllAsync("").join().entries().stream()
                .collect(Collectors.toMap(MapEntry::key, MapEntry::value));
    }

    @Override
    public void close() {
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }
}
