package io.distsync.backend.redis.internal.connection;

import io.lettuce.core.RedisException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The requests that wait for a reply, so that none outlasts its session. If a connection closes while Lettuce accepts a command,
 * Lettuce can buffer that command and never complete it. Such a commit would block all later writes to its topic. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // each request has its own future
final class PendingRequests {

    private final Map<CompletableFuture<?>, Session> requests = new ConcurrentHashMap<>();

    /** Registers a request and then starts it. The request must itself fail if its session is already closed. */
    <R> CompletionStage<R> start(Session session, Supplier<CompletionStage<R>> request) {
        CompletableFuture<R> result = new CompletableFuture<>();
        requests.put(result, session);
        Failures.capture(request).whenComplete((reply, failure) -> {
            requests.remove(result);
            if (failure == null) {
                result.complete(reply);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Fails the requests of closed sessions as the driver does, so the outcome of a commit is unknown. */
    void failStranded() {
        requests.forEach((result, session) -> {
            if (!session.commandConnection().isOpen()) {
                requests.remove(result);
                result.completeExceptionally(new RedisException("Connection closed"));
            }
        });
    }
}
