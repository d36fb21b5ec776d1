package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import java.net.HttpURLConnection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Actuator endpoint that shows and changes the members of the Raft cluster. Any member accepts a change. Changes
 * require {@code management.endpoint.syncraft.access=unrestricted}.
 */
@WebEndpoint(id = "syncraft", defaultAccess = Access.READ_ONLY)
public final class SyncRaftEndpoint {

    private final RaftSyncBackend backend;

    SyncRaftEndpoint(RaftSyncBackend backend) {
        this.backend = backend;
    }

    /** Returns this member's view of the cluster. */
    @ReadOperation
    public RaftStatus status() {
        return backend.status();
    }

    /** Adds the node that runs at the address, and waits for the outcome. It replaces a stopped member of that name. */
    @WriteOperation
    public WebEndpointResponse<Map<String, String>> add(@Selector String name, String address) {
        return respond(() -> backend.addMember(name, address));
    }

    /** Removes a member, and waits for the outcome. */
    @DeleteOperation
    public WebEndpointResponse<Map<String, String>> remove(@Selector String name) {
        return respond(() -> backend.removeMember(name));
    }

    static WebEndpointResponse<Map<String, String>> respond(Supplier<CompletionStage<Void>> change) {
        try {
            change.get().toCompletableFuture().join();
            return new WebEndpointResponse<>(Map.of("outcome", "applied"));
        } catch (IllegalArgumentException e) {
            return failure(HttpURLConnection.HTTP_BAD_REQUEST, "not applied", e);
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof RejectedException) {
                return failure(HttpURLConnection.HTTP_CONFLICT, "not applied", cause);
            }
            return cause instanceof NotAppliedException
                    ? failure(HttpURLConnection.HTTP_UNAVAILABLE, "not applied", cause)
                    : failure(HttpURLConnection.HTTP_GATEWAY_TIMEOUT, "unknown", cause);
        }
    }

    private static WebEndpointResponse<Map<String, String>> failure(int status, String outcome, Throwable cause) {
        return new WebEndpointResponse<>(
                Map.of("outcome", outcome, "message", String.valueOf(cause.getMessage())), status);
    }
}
