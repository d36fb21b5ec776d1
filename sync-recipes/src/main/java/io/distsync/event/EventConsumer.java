package io.distsync.event;

import io.distsync.election.SyncElections;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A named consumer of an event store: a {@link Projection} or an {@link EventHandler}. Thread-safe.
 *
 * <p>Any node can give commands. They are stored, so they apply to the whole cluster and outlast restarts. A command
 * returns when it is stored, and takes effect after the owner's current event or batch of events.
 */
public sealed interface EventConsumer extends AutoCloseable permits Projection, EventHandler {

    /** Returns the name that identifies the consumer within its event store. */
    String name();

    /**
     * Makes this node a candidate for the ownership. Does not block. A second call has no effect.
     *
     * @param elections supplies the owner's name and lease
     */
    EventConsumer start(SyncElections elections);

    /** Returns the last known status, without I/O. */
    ProjectionStatus status();

    /**
     * Returns how long this node has seen events wait while their checkpoint has not moved, whatever the cause. The time is
     * zero while the consumer is idle or stopped, and before this node has started it. Performs no I/O.
     */
    Duration timeWithoutProgress();

    /**
     * Returns a future that completes when the consumer has passed the position. It fails only if the consumer closes;
     * limit the wait with {@link CompletableFuture#orTimeout}.
     */
    CompletableFuture<Void> whenProcessed(Version position);

    /** Stops processing until {@link #resume()}. */
    void stop();

    /** Continues after {@link #stop()}, and tries a failed event again. */
    void resume();

    /**
     * Skips the event that {@link #status()} shows as failed, even while it is retried.
     *
     * @throws IllegalStateException if no event has failed
     */
    void skip();

    /** Processes the parked events, after the newer events. An event that fails again stays parked. */
    void retryParked();

    /** Returns the {@linkplain EventStore#processing() processing} of this consumer's event store. */
    EventProcessing processing();

    /**
     * Ends this node's participation, so another node can become the owner. Waits for the current event, at most
     * for the {@linkplain io.distsync.SyncService#shutdownGrace() shutdown grace} or five seconds, whichever is longer.
     * If the event takes longer, this node remains the owner until its code returns. A call from that code does not wait.
     */
    @Override
    void close();
}
