package io.distsync.transaction;

import io.distsync.SyncService;
import io.distsync.backend.BackendTransaction;
import io.distsync.internal.context.GrantScopes;
import java.util.Objects;

/**
 * The part that a service takes in one database transaction. This class is for code that manages transactions, such as the
 * Spring integration. That code passes {@link #transaction()} to the application, and reports the end of the transaction:
 *
 * <pre>{@code
 * try (TransactionParticipant participant = TransactionParticipant.join(service, backend.join(connection))) {
 *     work.accept(participant.transaction());
 *     participant.beforeCommit();
 *     connection.commit();
 *     participant.afterCommit();
 * }
 * }</pre>
 *
 * <p>Only the thread that has created a participant may use it.
 */
public final class TransactionParticipant implements AutoCloseable {

    private final JoinedCalls calls;
    private final SyncTransaction transaction;

    private TransactionParticipant(SyncService service, BackendTransaction store) {
        this.calls = new JoinedCalls(
                DefaultSyncTransaction.fences(service).lockedTopics(), GrantScopes.of(service.backend()), store);
        this.transaction = new DefaultSyncTransaction(service, calls);
    }

    /**
     * Creates a participant, without I/O. The application receives the exceptions of the backend's transaction unchanged.
     *
     * @param store a transaction on the store of the service, which the caller must ensure
     */
    public static TransactionParticipant join(SyncService service, BackendTransaction store) {
        return new TransactionParticipant(
                Objects.requireNonNull(service, "service"), Objects.requireNonNull(store, "store"));
    }

    /** Returns the operations for the application. */
    public SyncTransaction transaction() {
        return transaction;
    }

    /**
     * Reports a new savepoint, and returns the action that reports a rollback to it. Without these reports, the thread's
     * ordinary writes to a topic are refused even after the rollback has unlocked it.
     */
    public Runnable savepoint() {
        return calls.savepoint();
    }

    /**
     * Ends the application's work, and verifies that the transaction can commit. Call this method directly before the commit,
     * because a database may answer the commit of an aborted transaction with a silent rollback.
     *
     * @throws io.distsync.error.NotAppliedException if the transaction has failed; the caller must roll it back
     */
    public void beforeCommit() {
        calls.beforeCommit();
    }

    /**
     * Shows the changes in the views of this node, and wakes the other nodes.
     *
     * @throws IllegalStateException if {@link #beforeCommit} has not succeeded
     */
    public void afterCommit() {
        calls.afterCommit();
    }

    /** Reports that the transaction has ended in any way. A second call has no effect. */
    @Override
    public void close() {
        calls.close();
    }
}
