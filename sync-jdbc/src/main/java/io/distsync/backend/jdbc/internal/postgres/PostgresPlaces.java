package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Calls the functions of {@code turns.sql} and {@code waits.sql}, for the queues of turns and the queues of entries. The
 * rules of {@link PostgresDialect} apply.
 */
public final class PostgresPlaces {

    /**
     * The reply to a request.
     *
     * @param ahead the number of earlier places that share a key with the place
     * @param entries present if the place has the turn
     */
    public record Standing(int ahead, Optional<Page> entries) {}

    /** The result of a commit, with those of its keys for which others wait. */
    public record Reply(CommitResult result, Set<String> contended) {}

    private final PostgresDialect dialect;
    private final PostgresCommit commit;
    private final PostgresCommit commitAndAnnounce;
    private final PostgresCommit commitToQueue;

    private final String request;
    private final String requestAndAwait;
    private final String awaitRemovals;

    PostgresPlaces(PostgresDialect dialect) {
        this.dialect = dialect;
        UnaryOperator<String> usingTurn = addingContendedKeys(dialect, "sync_use_turn", 3);
        this.commit = new PostgresCommit(dialect, usingTurn);
        this.commitAndAnnounce = new PostgresCommit(
                dialect,
                call -> PostgresDialect.inTransactions(
                        usingTurn.apply(call), dialect.callOf("sync_announce_turns", 2)));
        UnaryOperator<String> releasing = addingContendedKeys(dialect, "sync_release_entries", 2);
        // The server evaluates a condition without columns before the call.
        String afterLocking = " WHERE (" + dialect.callOf("sync_lock_release", 2) + ") IS NOT NULL";
        this.commitToQueue = new PostgresCommit(dialect, call -> releasing.apply(call + afterLocking));

        this.request = dialect.callOf("sync_request_turn", 5);
        this.requestAndAwait =
                PostgresDialect.inTransactions(request + " LIMIT 1", dialect.callOf("sync_await_turn", 5));
        this.awaitRemovals = dialect.callOf("sync_await_removals", 11);
    }

    /** Extends the call of a commit by a function that returns keys. A further argument tells it whether the commit has succeeded. */
    private static UnaryOperator<String> addingContendedKeys(PostgresDialect dialect, String function, int arguments) {
        return call -> "WITH reply AS MATERIALIZED (" + call + ") SELECT * FROM reply"
                + " UNION ALL SELECT 'contended', NULL, NULL, NULL, NULL, key, NULL, NULL, NULL, NULL, NULL FROM "
                + PostgresSchema.quote(dialect.schema()) + "." + function + "(" + "?, ".repeat(arguments)
                + "EXISTS (SELECT FROM reply WHERE tag = 'committed')) key";
    }

    /** Appends or renews a place. Waits neither for a head nor for the disk. */
    public Standing request(Connection connection, String topic, Place place) throws SQLException {
        return dialect.call(
                connection,
                request,
                false,
                arguments -> bind(arguments, topic, place, Turns.PLACE_LIFETIME),
                rows -> standing(rows, place));
    }

    /** Like {@link #request}, and waits for the turn in the same round trip. */
    public Standing requestAndAwait(Connection connection, String topic, Place place, Duration wait)
            throws SQLException {
        PostgresDialect.Binder binder = arguments -> {
            bind(arguments, topic, place, Turns.PLACE_LIFETIME);
            bind(arguments, topic, place, wait);
        };
        return dialect.call(connection, requestAndAwait, false, binder, requested -> {
            Statement statement = requested.getStatement();
            statement.getMoreResults(); // the commit between the two calls
            statement.getMoreResults();
            return standing(statement.getResultSet(), place);
        });
    }

    private static Standing standing(ResultSet rows, Place place) throws SQLException {
        int ahead = PostgresDialect.only(rows).getInt("index");
        Page entries = ahead > 0
                ? null
                : PostgresReplies.read(rows, Selection.keys(place.keys()), PostgresDialect.Payloads.ALL)
                        .page();
        return new Standing(ahead, Optional.ofNullable(entries));
    }

    /** Waits and reads for {@link Turns#awaitRemovals}. The result is empty if an entry must expire first. */
    public Optional<Page> awaitRemovals(Connection connection, String topic, Turns.QueuedEntry entry, Duration wait)
            throws SQLException {
        return dialect.call(
                connection,
                awaitRemovals,
                false,
                arguments -> arguments
                        .text(topic)
                        .bytes(StoredText.encode(entry.key()))
                        .bool(entry.exclusive())
                        .bounds(entry.blockers())
                        .integer(entry.blockers().limit())
                        .bigint(entry.known().revision())
                        .range(entry.selection())
                        .millis(wait),
                rows -> Optional.ofNullable(PostgresReplies.read(rows, entry.selection(), PostgresDialect.Payloads.ALL)
                        .page()));
    }

    /** Evaluates a commit to a queue of entries. A removed key is contended if a waiter needs its notice. */
    public Reply commitToQueue(Connection connection, String topic, Commit sent, PostgresDialect.Locking locking)
            throws SQLException {
        byte[][] removed = StoredText.encode(List.copyOf(sent.keys()));
        return commitToQueue.send(
                connection,
                topic,
                sent,
                locking,
                arguments ->
                        arguments.text(topic).byteArrays(removed).text(topic).byteArrays(removed));
    }

    /** Ends a place, and announces the next turns. */
    public void leave(Connection connection, String topic, Place place) throws SQLException {
        dialect.call(
                connection,
                dialect.callOf("sync_leave_queue", 4),
                false,
                arguments -> bind(arguments, topic, place).text(dialect.channel()),
                ResultSet::next);
    }

    /** Deletes the expired places of all topics. */
    public void sweep(Connection connection) throws SQLException {
        dialect.call(connection, dialect.callOf("sync_sweep_places", 0), false, arguments -> {}, ResultSet::next);
    }

    /** Evaluates a commit, and ends the turns that it uses. */
    public Reply commit(Connection connection, String topic, Commit sent, PostgresDialect.Locking locking)
            throws SQLException {
        return commit.send(connection, topic, sent, locking, arguments -> bind(arguments, topic, sent));
    }

    /** Like {@link #commit}. A second transaction in the same round trip announces the head and the next turns. */
    public Reply commitAndAnnounce(Connection connection, String topic, Commit sent, PostgresDialect.Locking locking)
            throws SQLException {
        try {
            return commitAndAnnounce.send(
                    connection,
                    topic,
                    sent,
                    locking,
                    arguments -> bind(arguments, topic, sent).text(topic).text(dialect.channel()));
        } catch (PSQLException e) {
            // The driver does not tell which statement has failed. Only an error inside the commit proves a rollback.
            ServerErrorMessage error = e.getServerErrorMessage();
            if (error == null
                    || String.valueOf(error.getWhere())
                            .matches("(?s).*sync_(commit|commit_update|use_turn|expire_and_read)\\(text,.*")) {
                throw e;
            }
            throw new SQLException(e.getMessage(), "40003", e);
        }
    }

    private static void bind(PostgresArguments arguments, String topic, Place place, Duration time)
            throws SQLException {
        bind(arguments, topic, place)
                .byteArrays(StoredText.encode(place.keys()))
                .millis(time);
    }

    private static PostgresArguments bind(PostgresArguments arguments, String topic, Place place) throws SQLException {
        return arguments
                .text(topic)
                .bigint(place.id().sender())
                .bigint(place.id().sequence());
    }

    private static PostgresArguments bind(PostgresArguments arguments, String topic, Commit sent) throws SQLException {
        return arguments
                .text(topic)
                .bigint(sent.request().sender())
                .byteArrays(StoredText.encode(List.copyOf(sent.keys())));
    }
}
