package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.error.RejectedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** A statement that contains a call of {@code sync_commit}, or of its fast path. */
final class PostgresCommit {

    /**
     * The known epoch of a commit whose origin is a time of the server. It locks the head, and gives the epoch of a topic without
     * changes, unless the commit is so old that a topic could have applied it and been dropped since (ADR 0005).
     */
    private static final String EPOCH_OF_NEW_TOPIC = """
            (SELECT CASE WHEN revision = 0 AND %1$s.sync_now() - ? BETWEEN 0 AND ? THEN epoch ELSE 0 END
                FROM %1$s.sync_expire_and_read(?, '{}', NULL, NULL, 0, false, ?))""";

    /** PostgreSQL compresses no smaller row. */
    private static final int MIN_COMPRESSED_BYTES = 2_000;

    private record Statements(String general, String update, String dated) {

        static Statements of(String schema, String topic, UnaryOperator<String> statement) {
            String call = "SELECT * FROM " + schema + ".sync_commit";
            return new Statements(
                    statement.apply(call + "(" + topic + ", ?".repeat(27) + ")"),
                    statement.apply(call + "_update(" + topic + ", ?".repeat(16) + ")"),
                    statement.apply(call + "(" + topic + ", ?, ?, ?, " + EPOCH_OF_NEW_TOPIC.formatted(schema)
                            + ", ?".repeat(23) + ")"));
        }
    }

    private final PostgresDialect dialect;
    private final Statements plain;
    private final Statements withLz4;

    /** The operator builds the statement around the call. */
    PostgresCommit(PostgresDialect dialect, UnaryOperator<String> statement) {
        this.dialect = dialect;
        String schema = PostgresSchema.quote(dialect.schema());
        this.plain = Statements.of(schema, "?", statement);
        this.withLz4 = Statements.of(schema, schema + ".sync_with_lz4(?)", statement);
    }

    /** Runs the statement. The binder supplies the arguments that follow the call. */
    PostgresPlaces.Reply send(
            Connection connection,
            String topic,
            Commit commit,
            PostgresDialect.Locking locking,
            PostgresDialect.Binder rest)
            throws SQLException {
        List<LogRecord.Step> steps = LogRecord.steps(commit);
        boolean fast = !locking.joined() && PostgresArguments.isUpdate(commit);
        boolean isDated = !locking.joined() && isDated(commit);
        PostgresDialect.Binder knownEpoch = isDated
                ? arguments -> arguments
                        .bigint(commit.known().link())
                        .bigint(Math.min(
                                        commit.options().idleMillis(),
                                        dialect.secondLook().toMillis())
                                - 1)
                        .text(topic)
                        .millis(locking.timeout())
                : arguments -> arguments.bigint(commit.known().epoch());
        // The setting would also apply to the application's tables in a joined transaction.
        Statements sql = locking.joined() || commit.payloadBytes() < MIN_COMPRESSED_BYTES ? plain : withLz4;
        Set<String> contended = new HashSet<>();
        try {
            return dialect.call(
                    connection,
                    fast ? sql.update() : isDated ? sql.dated() : sql.general(),
                    locking,
                    arguments -> rest.bind(
                            fast
                                    ? arguments.text(topic).update(commit).millis(locking.timeout())
                                    : arguments
                                            .text(topic)
                                            .commit(commit, steps, knownEpoch)
                                            .locking(locking)),
                    rows -> new PostgresPlaces.Reply(
                            PostgresReplies.commit(rows, commit, steps, contended::add), contended));
        } catch (PSQLException e) {
            ServerErrorMessage error = e.getServerErrorMessage();
            String rejection = error == null ? null : PostgresReplies.rejection(error, commit, steps);
            if (rejection != null) {
                throw new RejectedException(rejection, e);
            }
            throw e;
        }
    }

    /** A commit with a fence cannot use its origin, because it must lock the fence before the head. */
    private static boolean isDated(Commit commit) {
        return commit.known().isAbsent()
                && commit.known().link() != 0
                && commit.checks().stream().noneMatch(Check.Fence.class::isInstance);
    }
}
