package io.distsync.backend.redis.internal.connection;

import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A topology that never finds a server. */
public final class NoServers implements Topology {

    @Override
    public void start() {}

    @Override
    public @Nullable Server at(int slot) {
        return null;
    }

    @Override
    public CompletionStage<Void> initialized() {
        return new CompletableFuture<>();
    }

    @Override
    public void refreshSoon() {}

    @Override
    public @Nullable Instant unreachableSince() {
        return null;
    }

    @Override
    public boolean mayRespond() {
        return false;
    }

    @Override
    public Map<String, String> details() {
        return Map.of();
    }

    @Override
    public CompletableFuture<Void> close() {
        return CompletableFuture.completedFuture(null);
    }
}
