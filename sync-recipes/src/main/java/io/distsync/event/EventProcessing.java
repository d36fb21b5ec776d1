package io.distsync.event;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Controls the projections, event handlers and subscriptions of one event store on this node. A container uses it to stop and start
 * them with the application; the Spring Boot starter does so for all beans. The methods are thread-safe, and only
 * {@link #beginStartup()} blocks.
 */
public sealed interface EventProcessing permits EventWork {

    /** Replaces the plain JDBC transactions of the projections that start later. */
    void useTransactions(Function<DataSource, SqlReadModel.Transactions> source);

    /**
     * Announces a startup. The event handlers that are defined {@linkplain EventHandlerOptions#fromNow() from now} before
     * the next {@link #resume()} start at the current end of the event store. Blocks for one read, and does not fail if
     * the store is unavailable.
     */
    void beginStartup();

    /**
     * Keeps the higher versions of projections from replacing the active generation until the stage completes normally.
     * They still build their generation. A version switches earlier only if no older node runs and a caller waits in
     * {@link Projection#whenProcessed}. Call this method before the projections start.
     */
    void switchVersionsAfter(CompletionStage<?> ready);

    /** Announces a shutdown. The work continues, but failures no longer count against events. */
    void beginShutdown();

    /**
     * Stops all work after its current event. The future completes when no handler runs and all terms have ended. If a
     * handler calls this method, the future completes when the other handlers have returned.
     */
    CompletableFuture<Void> suspend();

    /** Continues the work, including projections and subscriptions that were started during the suspension. */
    void resume();

    /** Interrupts the handlers that are still running, except the caller. */
    void interrupt();

    /** Returns whether events are being passed to a handler, a read model or a subscriber. */
    boolean isBusy();

    /**
     * Returns a future that completes as soon as an event handler or a projection with a shared read model is started and not
     * closed, which may be now. Its callbacks must not block.
     */
    CompletableFuture<Void> whenSharedConsumerStarted();
}
