package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.JdbcSetupException;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.ConnectionPool.Kind;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Futures;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Runs calls on the connections of the pool, and decides whether a failed call may have had an effect. Thread-safe. */
public final class Workers {

    /** The effect that a call may have had if its reply is lost. */
    public enum Effect {
        NONE,
        WRITE
    }

    private final ConnectionPool pool;
    private final Watchdog watchdog;
    private final Duration timeout;

    public Workers(ConnectionPool pool, Watchdog watchdog, Duration timeout) {
        this.pool = pool;
        this.watchdog = watchdog;
        this.timeout = timeout;
    }

    public ConnectionPool pool() {
        return pool;
    }

    /** Returns the {@link System#nanoTime()} after which a call that is submitted now must not start. */
    public long deadline() {
        return System.nanoTime() + timeout.toNanos();
    }

    public <R> CompletableFuture<R> submit(String action, Effect effect, Database.Call<R> call) {
        return submit(action, effect, deadline(), call);
    }

    public <R> CompletableFuture<R> submit(String action, Effect effect, long deadline, Database.Call<R> call) {
        return submit(Kind.COMMON, action, effect, deadline, call);
    }

    /**
     * Makes one attempt on a worker thread. The future fails with a {@link SyncException}.
     *
     * @param action the subject of failure messages, such as "the commit to topic 'a'"
     */
    public <R> CompletableFuture<R> submit(
            Kind kind, String action, Effect effect, long deadline, Database.Call<R> call) {
        Attempt<R> attempt = new Attempt<>(action, effect, call);
        pool.submit(kind, deadline, attempt);
        return attempt.result;
    }

    /** Returns an attempt that the caller must queue or run. */
    public <R> Attempt<R> attempt(String action, Effect effect, Database.Call<R> call) {
        return new Attempt<>(action, effect, call);
    }

    /** Makes one urgent attempt and waits for it. The call must be short, because renewals wait behind it. */
    public <R> R run(String action, Effect effect, Database.Call<R> call) {
        return join(submitUrgent(action, effect, call));
    }

    <R> CompletableFuture<R> submitUrgent(String action, Effect effect, Database.Call<R> call) {
        return submit(Kind.URGENT, action, effect, deadline() + JdbcSettings.SETUP_TIMEOUT.toNanos(), call);
    }

    /** Waits for an attempt, and throws its failure without a wrapper. */
    static <R> R join(CompletableFuture<R> attempt) {
        try {
            return attempt.join();
        } catch (CompletionException e) {
            Throwable failure = Futures.unwrap(e);
            if (failure.getCause() instanceof JdbcSetupException unsuitable) {
                throw unsuitable;
            }
            throw failure instanceof RuntimeException unchecked ? unchecked : e;
        }
    }

    /** A lock timeout after the commit makes the outcome unknown, but leaves the connection intact. */
    private static boolean hasOnlyMissedALock(Database.Session session, SQLException error) {
        return error.getCause() instanceof SQLException cause
                && session.dialect().classify(cause) == PostgresDialect.ErrorKind.LOCKED
                && Database.isRolledBack(session, cause);
    }

    /** One call and its outcome. */
    public final class Attempt<R> implements ConnectionPool.Borrower {
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final String action;
        private final Effect effect;
        private final Database.Call<R> call;

        Attempt(String action, Effect effect, Database.Call<R> call) {
            this.action = action;
            this.effect = effect;
            // Only a write has a large request. A read may need a long time for its reply.
            this.call = effect == Effect.WRITE ? watchdog.watch(call, this::abandon) : call;
        }

        public CompletableFuture<R> result() {
            return result;
        }

        @Override
        public void run(Database.Session session, Consumer<Boolean> giveBack) {
            try {
                result.complete(call(session, giveBack));
            } catch (Throwable e) {
                fail(e);
            }
        }

        @Override
        public void fail(Throwable failure) {
            result.completeExceptionally(
                    failure instanceof JdbcSetupException
                            ? new RejectedException(String.valueOf(failure.getMessage()), failure)
                            : failure);
        }

        @Override
        public void expire() {
            fail(BackendUnavailableException.busy(action + " has waited for more than " + timeout.toMillis()
                    + " ms behind other calls to the database"));
        }

        private void abandon() {
            fail(new OutcomeUnknownException(action + " may have been applied: the database did not reply in time"));
        }

        private R call(Database.Session session, Consumer<Boolean> giveBack) {
            boolean reusable = false;
            Effect possible = Effect.NONE;
            try {
                if (effect == Effect.WRITE) {
                    pool.limit().checkWrite(action, session.connection());
                }
                possible = effect;
                R reply = call.run(session.dialect(), session.connection());
                reusable = true;
                return reply;
            } catch (NotAppliedException e) {
                reusable = true;
                throw e;
            } catch (SQLException e) {
                boolean rolledBack = Database.isRolledBack(session, e);
                reusable = rolledBack
                        ? session.dialect().classify(e) != PostgresDialect.ErrorKind.READ_ONLY
                        : hasOnlyMissedALock(session, e);
                if (!reusable) {
                    pool.discardConnections(); // the others probably lead to the same server
                }
                if (rolledBack || possible == Effect.NONE) {
                    throw Database.notApplied(action, session.dialect(), e);
                }
                throw new OutcomeUnknownException(action + " may have been applied: " + Database.reason(e), e);
            } catch (RuntimeException | OutOfMemoryError e) {
                throw possible == Effect.NONE
                        ? new RejectedException(action + " failed: " + e, e)
                        : new OutcomeUnknownException(action + " may have been applied: " + e, e);
            } finally {
                giveBack.accept(reusable);
            }
        }
    }
}
