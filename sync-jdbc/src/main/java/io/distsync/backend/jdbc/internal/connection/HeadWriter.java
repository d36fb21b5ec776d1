package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.jdbc.internal.connection.ConnectionPool.Kind;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.internal.concurrent.Futures;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs the calls that lock the head of a topic, one at a time for each topic. A call waits only briefly for its lock, and then
 * continues as a {@linkplain Kind#BLOCKING blocking} call. Topics that transactions of the application hold therefore cannot
 * occupy the connections.
 */
public final class HeadWriter {

    /** Statements that lock a head. */
    public interface Call<R> {
        R run(PostgresDialect dialect, Connection connection, PostgresDialect.Locking locking) throws SQLException;
    }

    /** Queues the first attempt of a call. */
    public interface Start<R> {
        void submit(long deadline, Workers.Attempt<R> attempt);
    }

    /** The wait on a connection that other calls may need. It covers the commits of other nodes. */
    public static final Duration SHORT_WAIT = Duration.ofMillis(50);

    /** After this time, the caller learns that the call was not applied. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(1);

    /** Covers all waits of one call, and the pause before its caller repeats it. */
    private static final Duration REPLY_WITHIN = LONG_WAIT.multipliedBy(3);

    private final Lanes lanes = new Lanes();
    private final AtomicInteger lockedTopics = new AtomicInteger();
    private final Database database;
    private final Workers workers;

    private volatile long lastLockedNanos = System.nanoTime() - REPLY_WITHIN.toNanos();

    public HeadWriter(Database database, Workers workers) {
        this.database = database;
        this.workers = workers;
    }

    public <R> CompletableFuture<R> submit(String topic, String action, Workers.Effect effect, Call<R> call) {
        return submit(
                topic, action, effect, call, (deadline, first) -> workers.pool().submit(Kind.COMMON, deadline, first));
    }

    public <R> CompletableFuture<R> submit(
            String topic, String action, Workers.Effect effect, Call<R> call, Start<R> start) {
        long deadline = workers.deadline();
        Supplier<CompletableFuture<R>> blocking =
                () -> workers.submit(Kind.BLOCKING, action, effect, deadline, withLocking(Kind.BLOCKING, call));
        return lanes.submit(topic, () -> {
            Workers.Attempt<R> first = workers.attempt(action, effect, withLocking(Kind.COMMON, call));
            start.submit(deadline, first);
            return first.result()
                    .exceptionallyCompose(failure ->
                            isLocked(failure) ? awaitLock(blocking) : CompletableFuture.failedFuture(failure));
        });
    }

    private <R> Database.Call<R> withLocking(Kind kind, Call<R> call) {
        return (dialect, connection) -> call.run(dialect, connection, locking(kind));
    }

    private <R> CompletableFuture<R> awaitLock(Supplier<CompletableFuture<R>> attempt) {
        lockedTopics.incrementAndGet();
        return repeatUntil(System.nanoTime() + LONG_WAIT.toNanos(), attempt).whenComplete((result, failure) -> {
            if (failure != null && isLocked(Futures.unwrap(failure))) {
                lastLockedNanos = System.nanoTime();
            }
            lockedTopics.decrementAndGet();
        });
    }

    /** Reports whether calls are waiting for locks. */
    public Map<String, String> details() {
        return lockedTopics.get() > 0 || System.nanoTime() - lastLockedNanos < REPLY_WITHIN.toNanos()
                ? Map.of(BackendInfo.LOCK_WAIT_MILLIS, String.valueOf(REPLY_WITHIN.toMillis()))
                : Map.of();
    }

    private <R> CompletableFuture<R> repeatUntil(long endNanos, Supplier<CompletableFuture<R>> attempt) {
        return attempt.get()
                .exceptionallyCompose(failure -> isLocked(failure) && System.nanoTime() - endNanos < 0
                        ? repeatUntil(endNanos, attempt)
                        : CompletableFuture.failedFuture(failure));
    }

    private boolean isLocked(Throwable failure) {
        return database.hasFailedWith(failure, PostgresDialect.ErrorKind.LOCKED);
    }

    /** The waits shrink while topics are locked, so that many of them cannot add up to a stall. */
    private PostgresDialect.Locking locking(Kind kind) {
        return PostgresDialect.Locking.waitingFor(
                kind == Kind.BLOCKING && workers.pool().hasSpare()
                        ? LONG_WAIT.dividedBy(Math.max(1, Math.min(lockedTopics.get(), 100)))
                        : SHORT_WAIT.dividedBy(Math.min(1 + lockedTopics.get(), 10)));
    }
}
