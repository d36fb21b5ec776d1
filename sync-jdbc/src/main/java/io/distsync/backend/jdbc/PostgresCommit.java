package io.distsync.backend.jdbc;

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

    private final PostgresDialect dialect;
    private final String general;
    private final String update;

    /** The operator builds the statement around the call. */
    PostgresCommit(PostgresDialect dialect, UnaryOperator<String> statement) {
        this.dialect = dialect;
        this.general = statement.apply(dialect.callOf("sync_commit", 28));
        this.update = statement.apply(dialect.callOf("sync_commit_update", 17));
    }

    /** Runs the statement. The binder supplies the arguments that follow the call. */
    PlaceTable.Reply send(
            Connection connection, String topic, Commit commit, Dialect.Locking locking, PostgresDialect.Binder rest)
            throws SQLException {
        List<LogRecord.Step> steps = LogRecord.steps(commit);
        boolean fast = !locking.joined() && PostgresArguments.isUpdate(commit);
        Set<String> contended = new HashSet<>();
        try {
            return dialect.call(
                    connection,
                    fast ? update : general,
                    locking,
                    arguments -> rest.bind(
                            fast
                                    ? arguments.text(topic).update(commit).millis(locking.timeout())
                                    : arguments
                                            .text(topic)
                                            .commit(commit, steps)
                                            .locking(locking)),
                    rows -> new PlaceTable.Reply(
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
}
