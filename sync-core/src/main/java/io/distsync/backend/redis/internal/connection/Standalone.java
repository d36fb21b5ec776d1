package io.distsync.backend.redis.internal.connection;

import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The topology of a single primary with a fixed address. */
public final class Standalone implements Topology {

    private static final CompletionStage<Void> COMPLETED = CompletableFuture.completedFuture(null);

    private final Server server;

    public Standalone(Server server) {
        this.server = server;
    }

    @Override
    public void start() {
        server.start();
    }

    @Override
    public Server at(int slot) {
        return server;
    }

    @Override
    public CompletionStage<Void> initialized() {
        return COMPLETED;
    }

    @Override
    public void refreshSoon() {
        // Each connection attempt resolves the address again.
    }

    @Override
    public @Nullable Instant unreachableSince() {
        return server.unreachableSince();
    }

    @Override
    public boolean mayRespond() {
        return server.mayRespond();
    }

    @Override
    public Map<String, String> details() {
        return server.details();
    }

    @Override
    public CompletableFuture<Void> close() {
        return server.close();
    }
}
