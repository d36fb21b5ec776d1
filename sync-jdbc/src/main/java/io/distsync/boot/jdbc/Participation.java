package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import io.distsync.backend.BackendTransaction;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.local.LocalTransaction;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.TransactionParticipant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;

/** The part that one service takes in a Spring transaction. */
final class Participation {

    /** Joins the transactions for one service. */
    @FunctionalInterface
    interface Factory {
        Participation join(ObservedTransaction transaction);
    }

    private final TransactionParticipant participant;

    /** The in-memory store of a test, to which this class must report each rollback. */
    private final @Nullable LocalTransaction memory;

    private final Map<Object, Runnable> rollbacks = new HashMap<>();
    private final Runnable rollbackOfAll;

    private Participation(
            SyncService service,
            BackendTransaction store,
            @Nullable LocalTransaction memory,
            ObservedTransaction owner) {
        this.participant = TransactionParticipant.join(service, new SpringBackendTransaction(store, owner));
        this.memory = memory;
        this.rollbackOfAll = newRollback();
    }

    static Participation inDatabase(SyncService service, JdbcSyncBackend backend, ObservedTransaction owner) {
        awaitCheckOfStore(service);
        BackendTransaction store;
        try {
            store = backend.join(TimedConnection.of(owner));
        } catch (IllegalStateException e) {
            throw new IllegalTransactionStateException("cannot join the current transaction: " + e.getMessage(), e);
        }
        return new Participation(service, store, null, owner);
    }

    /**
     * A joined commit bypasses the service's backend, which refuses a store with an unfinished restore. That backend answers an
     * empty renewal without I/O once it has checked the store.
     */
    private static void awaitCheckOfStore(SyncService service) {
        try {
            service.backend()
                    .keepAlive(List.of())
                    .toCompletableFuture()
                    .get(service.timeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new DeadlineExceededException("the store did not respond to the first request of this node");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException("the wait for the store was interrupted", e);
        }
    }

    static Participation inMemory(SyncService service, LocalSyncBackend backend, ObservedTransaction owner) {
        LocalTransaction store = backend.begin();
        return new Participation(service, store, store, owner);
    }

    SyncTransaction transaction() {
        return participant.transaction();
    }

    void savepoint(Object savepoint) {
        rollbacks.put(savepoint, newRollback());
    }

    /** An unknown savepoint is older than this participation. */
    void rollBackTo(Object savepoint) {
        rollbacks.getOrDefault(savepoint, rollbackOfAll).run();
    }

    private Runnable newRollback() {
        Runnable ofParticipant = participant.savepoint();
        Runnable ofMemory = memory == null ? () -> {} : memory.savepoint();
        return () -> {
            ofParticipant.run();
            ofMemory.run();
        };
    }

    void beforeCommit() {
        participant.beforeCommit();
    }

    void afterCommit() {
        participant.afterCommit();
    }

    void close() {
        participant.close();
        if (memory != null) {
            memory.close();
        }
    }
}
