package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.connection.ServerInfo.Replica;
import io.lettuce.core.api.StatefulRedisConnection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides how many Redis replicas must confirm a commit to one primary (ADR 0014). By default, that is one while the primary lists any, unless a
 * majority of the sentinels or of the cluster has found them all down. The sessions on the same connections share an instance. Thread-safe.
 */
final class Replicas {

    /** The heartbeats for which the word of a majority or a missed confirmation counts. */
    private static final int VALID_HEARTBEATS = 3;

    private final ServerSettings settings;
    private volatile @Nullable Confirmations confirmations;
    private volatile List<Replica> listed = List.of();
    private volatile int downFor;
    private volatile int unconfirmedFor;
    private boolean isConnecting;
    private boolean isClosed;

    Replicas(ServerSettings settings) {
        this.settings = settings;
    }

    /** Accepts the reply to a handshake or a heartbeat. Returns whether the caller must now open the connection for {@link #use}. */
    synchronized boolean onInfo(ServerInfo reported) {
        listed = reported.replicas();
        downFor = areSilent() ? Math.max(0, downFor - 1) : 0;
        unconfirmedFor = Math.max(0, unconfirmedFor - 1);
        boolean connects = !isConnecting && required() > 0;
        isConnecting |= connects;
        return connects;
    }

    /** Returns whether the word of a majority could end a wait. */
    boolean areSilent() {
        return settings.replicas() == null
                && !listed.isEmpty()
                && listed.stream().allMatch(Replica::isSilent);
    }

    synchronized void onFoundDown() {
        downFor = areSilent() ? VALID_HEARTBEATS : 0;
    }

    int required() {
        Integer fixed = settings.replicas();
        return fixed != null ? fixed : listed.isEmpty() || downFor > 0 ? 0 : 1;
    }

    /** Returns whether a commit that this number of replicas has confirmed may be acknowledged. */
    synchronized boolean accepts(long count) {
        boolean suffices = count >= required();
        unconfirmedFor = suffices ? 0 : VALID_HEARTBEATS;
        return suffices;
    }

    /** Returns why writes wait, or {@code null} if they do not. */
    @Nullable
    String problem() {
        int required = required();
        long responding = listed.stream().filter(each -> !each.isSilent()).count();
        return required > 0 && (unconfirmedFor > 0 || responding < required)
                ? "writes wait for " + required + " of " + this
                : null;
    }

    /** Returns {@code null} until commits have first had to wait. */
    @Nullable
    Confirmations confirmations() {
        return confirmations;
    }

    void use(StatefulRedisConnection<byte[], byte[]> connection) {
        synchronized (this) {
            if (!isClosed) {
                confirmations = new Confirmations(connection, Math.max(1, required()), settings.replicaTimeout());
                return;
            }
        }
        var unused = Session.closeQuietly(connection);
    }

    CompletableFuture<Void> close() {
        synchronized (this) {
            isClosed = true;
        }
        Confirmations open = confirmations;
        return open == null ? CompletableFuture.completedFuture(null) : Session.closeQuietly(open.connection());
    }

    @Override
    public String toString() {
        return listed.stream().map(Replica::address).collect(Collectors.joining(", ", "the replicas [", "]"));
    }
}
