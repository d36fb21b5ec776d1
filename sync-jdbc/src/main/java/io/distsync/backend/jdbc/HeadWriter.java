package io.distsync.backend.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the calls that lock the head of a topic, one at a time for each topic. A call waits only briefly for its lock on a
 * common worker, and then continues on the thread for locked topics. Topics that transactions of the application hold
 * therefore cannot occupy the workers.
 */
final class HeadWriter {

    /** Statements that lock a head. */
    interface Call<R> {
        R run(Dialect dialect, Connection connection, Dialect.Locking locking) throws SQLException;
    }

    /** The wait on a common worker. It shrinks while topics are locked, so that many of them cannot add up to a stall. */
    private static final Duration FIRST_WAIT = Duration.ofMillis(100);

    /** The locked topics share this time. After it, the caller learns that the call was not applied. */
    private static final Duration SECOND_WAIT = Duration.ofSeconds(1);

    private final Lanes lanes = new Lanes();
    private final Database database;
    private final Workers workers;
    private final Workers lockedTopics;

    HeadWriter(Database database, Workers workers, Workers lockedTopics) {
        this.database = database;
        this.workers = workers;
        this.lockedTopics = lockedTopics;
    }

    <R> CompletableFuture<R> submit(String topic, String action, Workers.Effect effect, Call<R> call) {
        long deadline = workers.deadline();
        return lanes.submit(
                topic,
                () -> workers.submit(
                                action,
                                effect,
                                deadline,
                                (dialect, connection) -> call.run(dialect, connection, firstWait()))
                        .exceptionallyCompose(failure -> database.hasFailedWith(failure, Dialect.ErrorKind.LOCKED)
                                ? lockedTopics.submit(
                                        action,
                                        effect,
                                        deadline,
                                        (dialect, connection) -> call.run(dialect, connection, secondWait()))
                                : CompletableFuture.failedFuture(failure)));
    }

    private Dialect.Locking firstWait() {
        return Dialect.Locking.waitingFor(FIRST_WAIT.dividedBy(Math.min(1 + lockedTopics.queued(), 10)));
    }

    private Dialect.Locking secondWait() {
        return Dialect.Locking.waitingFor(SECOND_WAIT.dividedBy(Math.min(1 + lockedTopics.queued(), 100)));
    }
}
