package io.distsync.election;

import io.distsync.FeedStatus;
import io.distsync.backend.Subscription;
import java.util.Optional;
import java.util.function.Consumer;

/** A read-only view of the leader of an election. Reads perform no I/O. Thread-safe. */
public interface ElectionView extends AutoCloseable {

    /** Returns the last known leader. The result is empty if there is no leader or the view has not loaded yet. */
    Optional<Leader> leader();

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
