package io.distsync.election;

import io.distsync.FeedStatus;
import io.distsync.backend.Subscription;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A read-only view of the leader of an election. Reads perform no I/O. Only the first read of the leader waits for the view to
 * load, within the timeout of the service. Thread-safe.
 */
public interface ElectionView extends AutoCloseable {

    /** Returns the last known leader. The result is empty if there is no leader. */
    Optional<Leader> leader();

    /**
     * Returns a future that completes when the view has loaded, so that no read waits. It has no timeout, and
     * fails with {@link io.distsync.error.ServiceClosedException} if the view closes first.
     */
    default CompletableFuture<ElectionView> whenLoaded() {
        return CompletableFuture.completedFuture(this);
    }

    /** Returns whether the view has loaded. Monitoring code checks this before it reads the leader, so that it never waits. */
    default boolean isLoaded() {
        return true;
    }

    /** Returns whether the view is current. */
    FeedStatus status();

    /**
     * Registers a listener that receives the current leader and then each change of leader. An empty value means that
     * there is no leader. Calls run on listener threads and never overlap.
     */
    Subscription onChange(Consumer<Optional<Leader>> listener);

    /** Closes the view and removes its listeners. */
    @Override
    void close();
}
