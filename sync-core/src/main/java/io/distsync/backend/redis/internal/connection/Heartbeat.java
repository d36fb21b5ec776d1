package io.distsync.backend.redis.internal.connection;

import io.distsync.error.BackendUnavailableException;
import io.distsync.internal.concurrent.Futures;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Probes the connections of a session at a fixed interval. The command connection receives {@code INFO replication},
 * which also reports the role and the replication id. The other connections receive {@code PING}.
 *
 * <p>A probe waits behind earlier replies and messages. A connection therefore misses a heartbeat only if it delivers nothing at all.
 * A late reply confirms the replication id only for the time at which the probe was sent.
 */
final class Heartbeat {

    /* Threads. Heartbeats and the listener run on the scheduler thread. Driver threads pass replies to that thread. */

    interface Listener {

        /** Reports that all connections replied. */
        void onHeartbeat(Session session, ServerInfo reported, long sentAtNanos);

        /** Reports a failed heartbeat, or too many missed ones. */
        void onHeartbeatFailure(Session session, Throwable cause);
    }

    private record Silence(long signsOfLife, int intervals) {}

    private final Supplier<@Nullable Session> currentSession;
    private final Duration interval;
    private final Scheduler scheduler;
    private final TimeSource time;
    private final Listener listener;
    private final Map<CountingCodec, Silence> silences = new HashMap<>();

    /** @param currentSession returns the session to probe, or {@code null} to stop the heartbeat */
    Heartbeat(
            Supplier<@Nullable Session> currentSession,
            Duration interval,
            Scheduler scheduler,
            TimeSource time,
            Listener listener) {
        this.currentSession = currentSession;
        this.interval = interval;
        this.scheduler = scheduler;
        this.time = time;
        this.listener = listener;
    }

    /** Sends a heartbeat and schedules the next one. */
    void beat() {
        Session session = currentSession.get();
        if (session == null) {
            return;
        }
        int missed = missedBy(session.commandConnection());
        for (StatefulRedisConnection<byte[], byte[]> connection : session.otherConnections()) {
            missed = Math.max(missed, missedBy(connection));
        }
        if (missed >= ServerSettings.MAX_MISSED_HEARTBEATS) {
            listener.onHeartbeatFailure(
                    session, new BackendUnavailableException("no reply to " + missed + " heartbeats"));
            return;
        }
        long sentAtNanos = time.nanos();
        probe(session)
                .whenComplete((reported, failure) -> post(() -> {
                    if (failure == null) {
                        listener.onHeartbeat(session, reported, sentAtNanos);
                    } else {
                        listener.onHeartbeatFailure(session, Futures.unwrap(failure));
                    }
                }));
        scheduler.schedule(this::beat, interval);
    }

    /** Returns the number of consecutive intervals in which the connection has delivered nothing. Each beat calls it once. */
    private int missedBy(StatefulRedisConnection<byte[], byte[]> connection) {
        return silences.compute(CountingCodec.of(connection), (codec, before) -> {
                    long signs = codec.signsOfLife();
                    return new Silence(
                            signs, before != null && before.signsOfLife() == signs ? before.intervals() + 1 : 0);
                })
                .intervals();
    }

    private static CompletionStage<ServerInfo> probe(Session session) {
        CompletionStage<ServerInfo> reported = countReply(
                        session.commandConnection(), session.commands().info("replication"))
                .thenApply(ServerInfo::parse);
        for (StatefulRedisConnection<byte[], byte[]> connection : session.otherConnections()) {
            reported = reported.thenCombine(countReply(connection, ping(connection)), (info, pong) -> info);
        }
        return reported;
    }

    /** The driver decodes the replies to probes without the codec. */
    private static CompletionStage<String> countReply(
            StatefulRedisConnection<byte[], byte[]> connection, CompletionStage<String> probe) {
        return probe.whenComplete(
                (reply, failure) -> CountingCodec.of(connection).countSignOfLife());
    }

    private static CompletionStage<String> ping(StatefulRedisConnection<byte[], byte[]> connection) {
        return connection
                .async()
                .ping()
                .exceptionallyCompose(failure -> SessionRule.dropsAfterPing(Futures.unwrap(failure))
                        ? CompletableFuture.failedFuture(failure)
                        : CompletableFuture.completedFuture("rejected"));
    }

    private void post(Runnable task) {
        scheduler.schedule(task, Duration.ZERO);
    }
}
