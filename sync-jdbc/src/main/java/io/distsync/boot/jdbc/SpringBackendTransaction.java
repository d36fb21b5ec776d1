package io.distsync.boot.jdbc;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.sql.SQLException;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.dao.QueryTimeoutException;

/** Adds Spring's conventions to a transaction of the store: suspension, flushing and exception translation. */
record SpringBackendTransaction(BackendTransaction store, ObservedTransaction owner) implements BackendTransaction {

    @Override
    public void lock(Collection<String> topics) {
        beforeHead();
        call(() -> {
            store.lock(topics);
            return topics;
        });
    }

    @Override
    public void lock(String topic, Selection selection) {
        beforeHead();
        call(() -> {
            store.lock(topic, selection);
            return topic;
        });
    }

    @Override
    public Page read(String topic, Selection selection) {
        return call(() -> store.read(topic, selection));
    }

    @Override
    public CommitResult commit(Commit commit) {
        beforeHead();
        return call(() -> store.commit(commit));
    }

    @Override
    public @Nullable Version raiseFence(String topic, String name, Version token) {
        return call(() -> store.raiseFence(topic, name, token));
    }

    @Override
    public void afterCommit() {
        store.afterCommit();
    }

    private void beforeHead() {
        owner.requireNotSuspended();
        owner.flushOnce();
    }

    private <R extends @Nullable Object> R call(Supplier<R> request) {
        owner.requireNotSuspended();
        try {
            return request.get();
        } catch (NotAppliedException e) {
            if (e.getCause() instanceof SQLException cause && endsSession(cause)) {
                owner.connectionLost(e);
            }
            throw translate(e);
        }
    }

    private static boolean endsSession(SQLException error) {
        String state = String.valueOf(error.getSQLState());
        return state.equals("25P03") || state.startsWith("08");
    }

    /** Reports a serialization failure, a timeout and a deadlock as Spring does for the application's own statements. */
    private static RuntimeException translate(NotAppliedException failure) {
        if (!(failure.getCause() instanceof SQLException cause)) {
            return failure;
        }
        String message = String.valueOf(failure.getMessage());
        return switch (String.valueOf(cause.getSQLState())) {
            case "40001", "55P03" -> new CannotAcquireLockException(message, cause);
            case "40P01" -> new PessimisticLockingFailureException(message, cause);
            case "57014" -> new QueryTimeoutException(message, cause);
            default -> failure;
        };
    }
}
