package io.distsync.boot.docs;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * The nodes for the Spring examples of the manual. Their store serializes values and replies after a delay. A test runs its
 * example on one node and checks the result on another.
 */
final class ExampleNodes implements AutoCloseable {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>(List.of(store::close));

    /** Returns a runner of which each run is a new node. */
    ApplicationContextRunner contexts() {
        return new ApplicationContextRunner().withBean(SyncBackend.class, this::connect);
    }

    /** Starts a node without Spring. */
    SyncService node() {
        SyncService node =
                SyncService.builder(connect()).timeout(Duration.ofSeconds(30)).build();
        closers.push(node::close);
        return node;
    }

    SyncBackend connect() {
        SyncBackend connection = new SimulatedConnection(store, Duration.ofMillis(3));
        closers.push(connection::close);
        return connection;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
