package io.distsync.backend.redis.internal.connection;

import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Maps slots to servers. */
public interface Topology {

    /** Starts connecting in the background. */
    void start();

    /** Returns the server of a slot, or {@code null} if it is currently unknown. */
    @Nullable
    Server at(int slot);

    /** Completes when the first attempt to read the slot map has ended. */
    CompletionStage<Void> initialized();

    /** Applies the action to the server of a slot. Waits for the first slot map if necessary. */
    default <R> CompletionStage<R> on(int slot, Function<Server, CompletionStage<R>> action) {
        Server server = at(slot);
        return server != null
                ? action.apply(server)
                : initialized().thenCompose(initialized -> {
                    Server later = at(slot);
                    return later != null ? action.apply(later) : CompletableFuture.failedFuture(unavailable(slot));
                });
    }

    /** Returns an exception that explains why the slot has no server. */
    default NotAppliedException unavailable(int slot) {
        return new BackendUnavailableException("no server is known for slot " + slot);
    }

    /** Schedules a read of the slot map, because a server may have lost its slots. */
    void refreshSoon();

    /** Runs the action on any thread if a majority of those that decide a failover finds all Redis replicas of the session's server down. */
    default void ifReplicasAreDown(Session session, Runnable action) {}

    /** Returns the start of the current outage, or {@code null} while each slot has a connected server. */
    @Nullable
    Instant unreachableSince();

    /** Returns whether any server is connected, or has not finished its first connection attempt. */
    boolean mayRespond();

    /** Returns the settings that matter to operators. The result has no secrets. */
    Map<String, String> details();

    /** Closes all connections. The result completes when they are closed. */
    CompletableFuture<Void> close();
}
