package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Session} with one server. It connects, drops a session that fails, and reconnects with back-off until
 * it is closed. {@link SessionRule} decides which replies end a session.
 *
 * <p>The driver neither reconnects nor retries. Dropping a session closes its connections, which fails all commands in
 * flight.
 */
public final class SessionManager implements Heartbeat.Listener {

    /*
     * Threads. The scheduler thread makes all state changes except close(). Driver threads post their events to it.
     * Callers read the volatile fields. A caller that finds no session waits for `attempt`, or fails immediately if the
     * last attempt has failed.
     */

    /** Operators configure this logger name for all connection events. */
    private static final Logger log = LoggerFactory.getLogger(Server.class);

    /** Receives the life cycle of sessions on the scheduler thread. */
    interface Listener {

        /** Reports new connections before any caller uses them. */
        void opened(Session session);

        /** Reports the next session on the same connections. */
        void refreshed(Session session);

        /** Reports a usable session. Also reports a new incarnation on the same connections. */
        void connected();

        void disconnected();
    }

    private final String name;
    private final SessionFactory factory;
    private final ServerSettings settings;
    private final Scheduler scheduler;
    private final TimeSource time;
    private final Listener listener;
    private final Supplier<Topology> topology;
    private final PendingRequests requests = new PendingRequests();

    private volatile @Nullable Session session;

    /** The connection attempt as callers see it. It completes after the session is installed. */
    private volatile @Nullable CompletableFuture<Session> attempt = new CompletableFuture<>();

    /** The handshake of the last attempt. It owns the connections that {@link #close()} must close. */
    private volatile @Nullable CompletableFuture<Session> handshake;

    private volatile @Nullable Instant unreachableSince;
    private volatile @Nullable Throwable lastFailure;

    /** The failure for callers after the close, or {@code null} until then. */
    private volatile @Nullable NotAppliedException closed;

    /** The server had the replication id of the session at this time or later. */
    private volatile long idConfirmedAtNanos;

    private int failedAttempts;

    /** The number of consecutive sessions that ended with an error reply. They lengthen the back-off too. */
    private int rejectedSessions;

    SessionManager(
            SessionFactory factory,
            ServerSettings settings,
            Scheduler scheduler,
            TimeSource time,
            Listener listener,
            Supplier<Topology> topology) {
        this.name = factory.serverName();
        this.factory = factory;
        this.settings = settings;
        this.scheduler = scheduler;
        this.time = time;
        this.listener = listener;
        this.topology = topology;
        unreachableSince = time.instant();
    }

    void start() {
        post(this::connect);
    }

    @Nullable
    Session current() {
        return session;
    }

    @Nullable
    Instant unreachableSince() {
        return unreachableSince;
    }

    boolean mayRespond() {
        return lastFailure == null && closed == null;
    }

    /** Returns an exception that explains why there is no session. */
    NotAppliedException unavailable() {
        return Failures.ofServer(name, lastFailure);
    }

    /** Applies the action to the current session, or to the result of the pending connection attempt. */
    <R> CompletionStage<R> withSession(Function<Session, CompletionStage<R>> action) {
        Session current = session;
        if (current != null) {
            return send(current, action);
        }
        CompletableFuture<Session> pending = attempt;
        NotAppliedException reason = closed;
        if (reason != null) {
            return CompletableFuture.failedFuture(reason);
        }
        return pending == null
                ? CompletableFuture.failedFuture(unavailable())
                : pending.thenCompose(opened -> send(opened, action));
    }

    private <R> CompletionStage<R> send(Session target, Function<Session, CompletionStage<R>> action) {
        return requests.start(
                target,
                () -> target.commandConnection().isOpen()
                        ? action.apply(target)
                        : CompletableFuture.failedFuture(unavailable()));
    }

    /** Runs the task on the scheduler thread, unless the connections of the session were dropped by then. */
    void postIfCurrent(Session source, Runnable task) {
        post(() -> {
            if (isCurrent(source)) {
                task.run();
            }
        });
    }

    /** Stops reconnecting and closes the connections. The result completes when they are closed. */
    CompletableFuture<Void> close() {
        return close(Failures.backendClosed());
    }

    /** Closes like {@link #close()}, and fails waiting and later callers with the given reason. */
    CompletableFuture<Void> close(NotAppliedException reason) {
        closed = reason;
        session = null;
        CompletableFuture<Session> last = handshake;
        CompletableFuture<Void> closing = last == null ? CompletableFuture.completedFuture(null) : abort(last);
        CompletableFuture<Session> pending = attempt;
        if (pending != null) {
            pending.completeExceptionally(reason);
        }
        return closing;
    }

    /** Closes the connections of a handshake. The result does not wait for connections that are still being opened. */
    private CompletableFuture<Void> abort(CompletableFuture<Session> handshake) {
        handshake.completeExceptionally(Failures.backendClosed());
        return handshake.thenCompose(this::disconnect).exceptionally(neverOpened -> null);
    }

    private CompletableFuture<Void> disconnect(Session ended) {
        return ended.close().whenComplete((done, failure) -> requests.failStranded());
    }

    // --- connecting -------------------------------------------------------------------------------------------------

    private void connect() {
        if (closed != null) {
            return;
        }
        CompletableFuture<Session> pending = attempt;
        CompletableFuture<Session> result = pending == null || pending.isDone() ? new CompletableFuture<>() : pending;
        attempt = result;
        idConfirmedAtNanos = time.nanos();
        CompletableFuture<Session> opening = factory.open();
        handshake = opening;
        if (closed != null) {
            var unused = abort(opening); // close() may have missed this handshake and this attempt
            onConnectFailure(result, connectionClosed());
            return;
        }
        onOpened(opening, (opened, failure) -> {
            if (opened == null) {
                onConnectFailure(result, Futures.unwrap(failure));
            } else {
                onConnected(result, opened);
            }
        });
    }

    /** Passes the result of a connection attempt, or its timeout, to the scheduler thread. */
    private void onOpened(CompletableFuture<Session> opening, BiConsumer<Session, Throwable> action) {
        Duration timeout = settings.connectTimeout();
        Scheduler.Cancellable timer = scheduler.schedule(
                () -> opening.completeExceptionally(
                        new BackendUnavailableException("no reply within " + Text.of(timeout))),
                timeout);
        var unused = opening.whenComplete((opened, failure) -> post(() -> {
            timer.cancel();
            action.accept(opened, failure);
        }));
    }

    /** Adds the connection for the first Redis replica. After a failure, the next handshake reports the cause. */
    private void connectForReplicas(Session current) {
        CompletableFuture<Session> opening = new CompletableFuture<>();
        factory.connectForReplicas(current, opening).whenComplete((opened, failure) -> {
            var unused = failure == null ? opening.complete(opened) : opening.completeExceptionally(failure);
        });
        onOpened(opening, (opened, failure) -> {
            if (opened == null) {
                drop(current, Futures.unwrap(failure));
            } else {
                opened.onDisconnect(() -> dropSoon(opened, connectionClosed()));
            }
        });
    }

    private void onConnected(CompletableFuture<Session> result, Session opened) {
        if (closed != null || !opened.isOpen()) {
            var unused = opened.close();
            onConnectFailure(result, connectionClosed());
            return;
        }
        opened.onDisconnect(() -> dropSoon(opened, connectionClosed()));
        listener.opened(opened);
        failedAttempts = 0;
        unreachableSince = null;
        lastFailure = null;
        session = opened; // `attempt` stays set for a caller that has just found no session
        RedisLogEvent.STORE_CONNECTED.on(log).log("Connected to Redis at {}, {}", name, opened.info());
        listener.connected();
        result.complete(opened);
        new Heartbeat(() -> isCurrent(opened) ? session : null, settings.heartbeat(), scheduler, time, this).beat();
    }

    private void onConnectFailure(CompletableFuture<Session> result, Throwable cause) {
        boolean wasRejected = unavailable() instanceof RejectedException;
        lastFailure = cause; // a caller that finds no attempt reports this failure
        attempt = null;
        NotAppliedException reason = closed;
        if (reason != null) {
            result.completeExceptionally(reason);
            return;
        }
        NotAppliedException failure = unavailable();
        if (failedAttempts == 0 || (failure instanceof RejectedException && !wasRejected)) {
            logUnreachable(name, cause);
        }
        failedAttempts++;
        result.completeExceptionally(failure);
        reconnectLater();
    }

    private void reconnectLater() {
        topology.get().refreshSoon();
        scheduler.schedule(this::connect, ServerSettings.RECONNECT_BACKOFF.delay(failedAttempts + rejectedSessions));
    }

    public static void logUnreachable(String name, Throwable cause) {
        String verb = Failures.ofServer(name, cause) instanceof RejectedException ? "used" : "reached";
        RedisLogEvent.STORE_UNREACHABLE.on(log).log("Redis at {} cannot be {}: {}", name, verb, Failures.reason(cause));
    }

    public static void logLost(String name, Throwable cause) {
        RedisLogEvent.STORE_LOST.on(log).log("Lost the connection to Redis at {}: {}", name, cause.getMessage());
    }

    // --- refreshing -------------------------------------------------------------------------------------------------

    @Override
    public void onHeartbeat(Session source, ServerInfo reported, long sentAtNanos) {
        if (!isCurrent(source)) {
            return;
        }
        Replicas replicas = source.replicas();
        if (replicas.onInfo(reported)) {
            connectForReplicas(source);
        } else if (replicas.areSilent()) {
            topology.get().ifReplicasAreDown(source, replicas::onFoundDown);
        }
        switch (SessionRule.afterHeartbeat(source.info(), reported)) {
            case CONFIRM -> idConfirmedAtNanos = sentAtNanos;
            case REFRESH -> refresh(source);
            case DROP -> drop(source, ServerCondition.REPLICA.toException());
        }
    }

    /**
     * Returns the next session on the same connections, after the server has lost the scripts or changed its id. All
     * callers share one refresh. If the refresh fails, their requests were not applied.
     */
    CompletionStage<Session> refresh(Session previous) {
        CompletableFuture<Session> successor = new CompletableFuture<>();
        CompletableFuture<Session> existing = previous.successor().compareAndExchange(null, successor);
        if (existing != null) {
            return existing;
        }
        factory.refresh(previous, this::isIdRecentlyConfirmed).whenComplete((refreshed, failure) -> {
            if (refreshed == null) {
                Throwable cause = Futures.unwrap(failure);
                successor.completeExceptionally(Failures.ofServer(name, cause));
                dropSoon(previous, cause);
            } else {
                successor.complete(refreshed);
                postIfCurrent(previous, () -> onRefreshed(previous, refreshed));
            }
        });
        return successor;
    }

    /** Returns whether the last confirmation is so recent that a promotion since then would still be visible. */
    private boolean isIdRecentlyConfirmed() {
        return time.nanos() - idConfirmedAtNanos <= settings.detectionTime().toNanos();
    }

    private void onRefreshed(Session previous, Session refreshed) {
        listener.refreshed(refreshed);
        session = refreshed;
        if (SessionRule.afterRefresh(previous.info(), refreshed.info()) == SessionRule.RefreshStep.RESYNC) {
            RedisLogEvent.STORE_REPLACED
                    .on(log)
                    .log(
                            "Redis at {} has a new incarnation and may have lost data: {}",
                            name,
                            refreshed.info().incarnation());
            listener.connected();
        }
    }

    // --- dropping ---------------------------------------------------------------------------------------------------

    @Override
    public void onHeartbeatFailure(Session source, Throwable cause) {
        drop(source, cause);
    }

    /** Drops the session or refreshes the topology if the failure requires it. Any thread may call this method. */
    void onCommandFailure(Session source, Throwable cause) {
        if (SessionRule.dropsAfterCommand(cause)) {
            dropSoon(source, cause);
        }
        if (Failures.isErrorReply(cause) && Failures.isWrongServer(cause)) {
            topology.get().refreshSoon();
        }
    }

    /** Drops the session on the scheduler thread. */
    void dropSoon(Session failed, Throwable cause) {
        post(() -> drop(failed, cause));
    }

    private void drop(Session failed, Throwable cause) {
        if (!isCurrent(failed)) {
            return;
        }
        logLost(name, cause);
        lastFailure = cause;
        rejectedSessions = SessionRule.increasesBackoff(cause) ? rejectedSessions + 1 : 0;
        unreachableSince = time.instant();
        attempt = new CompletableFuture<>();
        session = null;
        handshake = null;
        var unused = disconnect(failed);
        listener.disconnected();
        reconnectLater();
    }

    private boolean isCurrent(Session candidate) {
        Session current = session;
        return closed == null && current != null && current.sharesConnectionsWith(candidate);
    }

    private static BackendUnavailableException connectionClosed() {
        return new BackendUnavailableException("the connection was closed");
    }

    private void post(Runnable task) {
        scheduler.schedule(task, Duration.ZERO);
    }
}
