package io.distsync.transaction.jdbc;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.TransactionParticipant;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Commits the work of a service together with the application's rows on a plain {@link Connection}. Thread-safe.
 *
 * <pre>{@code
 * JdbcTransactions transactions = JdbcTransactions.of(service, backend);
 * connection.setAutoCommit(false);
 * transactions.execute(connection, tx -> {
 *     insertOrder(connection, order);
 *     return tx.update(Stock.class, stock -> stock.minus(1));
 * });
 * }</pre>
 */
public final class JdbcTransactions {

    /**
     * The work of one transaction.
     *
     * @param <R> the type of the result
     */
    @FunctionalInterface
    public interface Work<R extends @Nullable Object> {

        /** Does the work. It may use savepoints, but must neither commit nor roll back the whole transaction. */
        R run(SyncTransaction transaction) throws SQLException;
    }

    private final SyncService service;
    private final JdbcSyncBackend backend;

    private JdbcTransactions(SyncService service, JdbcSyncBackend backend) {
        this.service = service;
        this.backend = backend;
    }

    /**
     * Creates an instance, without I/O.
     *
     * @param backend the backend of the service, without any wrapper
     * @throws IllegalArgumentException if the service uses another backend
     */
    public static JdbcTransactions of(SyncService service, JdbcSyncBackend backend) {
        if (!service.uses(backend)) {
            throw new IllegalArgumentException("the service does not use this backend, so it may have another store");
        }
        return new JdbcTransactions(service, backend);
    }

    /**
     * Runs the work in the connection's transaction, and then commits that transaction with any earlier statements. If the work
     * throws, this method rolls the transaction back. The connection stays open.
     *
     * @throws IllegalStateException if the connection is in auto-commit mode, is read-only or leads to another database
     * @throws io.distsync.error.NotAppliedException if a statement has failed, even if the work has caught its exception. The
     *     cause is the {@link SQLException}
     * @throws SQLException if the work or the commit throws it. If the commit loses the connection, its outcome is unknown
     */
    public <R extends @Nullable Object> R execute(Connection connection, Work<R> work) throws SQLException {
        Objects.requireNonNull(work, "work");
        try (TransactionParticipant participant = TransactionParticipant.join(service, backend.join(connection))) {
            R result;
            try {
                result = work.run(participant.transaction());
                participant.beforeCommit();
                connection.commit();
            } catch (Throwable failure) {
                rollBack(connection, failure);
                throw failure;
            }
            participant.afterCommit();
            return result;
        }
    }

    private static void rollBack(Connection connection, Throwable failure) {
        try {
            connection.rollback();
        } catch (SQLException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }
}
