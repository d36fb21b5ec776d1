package io.distsync.backend.jdbc;

import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.SyncException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs calls on a fixed number of threads, each on a pooled connection. The pool opens connections on demand and reuses the
 * most recent one first. Thread-safe.
 */
final class Workers {

    /** The effect that a call may have had if its reply is lost. */
    enum Effect {
        NONE,
        WRITE
    }

    private record Idle(Database.Session session, int generation, long sinceNanos) {}

    /** A firewall or the server may have dropped a connection that was idle for this long. */
    private static final Duration VALIDATE_AFTER = Duration.ofSeconds(10);

    private static final Duration CLOSE_AFTER = Duration.ofMinutes(1);

    private final Database database;
    private final Watchdog watchdog;
    private final Duration timeout;
    private final ThreadPoolExecutor threads;
    private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();
    private final AtomicInteger generation = new AtomicInteger();

    Workers(String name, int size, Database database, Watchdog watchdog, Duration timeout) {
        this.database = database;
        this.watchdog = watchdog;
        this.timeout = timeout;
        AtomicInteger count = new AtomicInteger();
        this.threads = new ThreadPoolExecutor(size, size, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns the {@link System#nanoTime()} after which a call that is submitted now must not start. */
    long deadline() {
        return System.nanoTime() + timeout.toNanos();
    }

    /** Returns the number of calls that wait for a thread. */
    int queued() {
        return threads.getQueue().size();
    }

    <R> CompletableFuture<R> submit(String action, Effect effect, Database.Call<R> call) {
        return submit(action, effect, deadline(), call);
    }

    /**
     * Makes one attempt on a worker thread. The future fails with a {@link SyncException}.
     *
     * @param action the subject of failure messages, such as "the commit to topic 'a'"
     */
    <R> CompletableFuture<R> submit(String action, Effect effect, long deadline, Database.Call<R> call) {
        CompletableFuture<R> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    if (threads.isShutdown()) {
                        throw closed();
                    }
                    if (System.nanoTime() - deadline > 0) {
                        throw BackendUnavailableException.busy(action + " has waited for more than "
                                + timeout.toMillis() + " ms behind other calls to the database");
                    }
                    result.complete(run(action, effect, effect == Effect.WRITE ? watched(action, call, result) : call));
                } catch (JdbcSetupException e) {
                    result.completeExceptionally(new RejectedException(String.valueOf(e.getMessage()), e));
                } catch (Throwable e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(closed());
        }
        return result;
    }

    /** Only a write has a large request. A read may need a long time for its reply. */
    private <R> Database.Call<R> watched(String action, Database.Call<R> call, CompletableFuture<R> result) {
        return watchdog.watch(
                call,
                () -> result.completeExceptionally(new OutcomeUnknownException(
                        action + " may have been applied: the database did not reply in time")));
    }

    /** Makes one attempt on the calling thread. */
    <R> R run(String action, Effect effect, Database.Call<R> call) {
        int current = generation.get();
        Database.Session session = take(current);
        boolean reusable = false;
        try {
            R result = call.run(session.dialect(), session.connection());
            reusable = true;
            return result;
        } catch (NotAppliedException e) {
            reusable = true;
            throw e;
        } catch (SQLException e) {
            boolean rolledBack = Database.isRolledBack(session, e);
            reusable = rolledBack && session.dialect().classify(e) != Dialect.ErrorKind.READ_ONLY;
            if (!reusable) {
                discardConnections(); // the others probably lead to the same server
            }
            if (rolledBack || effect == Effect.NONE) {
                throw Database.notApplied(action, session.dialect(), e);
            }
            throw new OutcomeUnknownException(action + " may have been applied: " + Database.reason(e), e);
        } catch (RuntimeException | OutOfMemoryError e) {
            throw effect == Effect.NONE
                    ? new RejectedException(action + " failed: " + e, e)
                    : new OutcomeUnknownException(action + " may have been applied: " + e, e);
        } finally {
            if (reusable) {
                idle.push(new Idle(session, current, System.nanoTime()));
            } else {
                database.abort(session.connection());
            }
        }
    }

    private Database.Session take(int current) {
        for (Idle next = idle.poll(); next != null; next = idle.poll()) {
            if (next.generation() == current && isAlive(next)) {
                return next.session();
            }
            database.abort(next.session().connection());
        }
        return database.connect(timeout);
    }

    private boolean isAlive(Idle candidate) {
        try {
            if (!hasBeenIdle(candidate, VALIDATE_AFTER)
                    || candidate.session().connection().isValid(1)) {
                return true;
            }
        } catch (SQLException e) {
            // The connection is as useless as an invalid one.
        }
        discardConnections();
        return false;
    }

    /** Ensures that later calls use new connections. */
    void discardConnections() {
        generation.incrementAndGet();
        closeIdle();
    }

    /** Closes the connections that have not been used for a minute, except for the most recent one. */
    void closeSpareConnections() {
        Idle oldest = idle.peekLast();
        if (oldest != null && idle.size() > 1 && hasBeenIdle(oldest, CLOSE_AFTER) && idle.remove(oldest)) {
            database.release(oldest.session().connection());
        }
    }

    /** Fails the calls that have not started. */
    void shutDown() {
        threads.shutdown();
    }

    /** Waits for the running calls until the deadline, and closes the idle connections. */
    void awaitTermination(long deadline) throws InterruptedException {
        try {
            threads.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            closeIdle();
        }
    }

    private void closeIdle() {
        for (Idle next = idle.poll(); next != null; next = idle.poll()) {
            database.release(next.session().connection());
        }
    }

    private static boolean hasBeenIdle(Idle connection, Duration time) {
        return System.nanoTime() - connection.sinceNanos() > time.toNanos();
    }

    private static ServiceClosedException closed() {
        return new ServiceClosedException("the backend is closed");
    }
}
