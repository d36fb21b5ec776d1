package io.distsync.boot.jdbc;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.StagingArea;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    public Page readWithoutMoving(String topic, Selection selection) {
        return call(() -> store.readWithoutMoving(topic, selection));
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
    public Optional<StagingArea> staging(String topic) {
        beforeHead();
        return call(() -> store.staging(topic)).map(Staging::new);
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

    private final class Staging implements StagingArea {

        private final StagingArea area;

        Staging(StagingArea area) {
            this.area = area;
        }

        @Override
        public Locked lock(String prefix, String turnKey, Collection<String> fences) {
            return call(() -> area.lock(prefix, turnKey, fences));
        }

        @Override
        public Map<String, Version> fences(Collection<String> names) {
            return call(() -> area.fences(names));
        }

        @Override
        public boolean holdsFence(String name) {
            return area.holdsFence(name);
        }

        @Override
        public Page read(Selection selection) {
            return call(() -> area.read(selection));
        }

        @Override
        public void add(List<Mutation.Put> entries, Payload indexPart, long size) {
            call(() -> {
                area.add(entries, indexPart, size);
                return area;
            });
        }

        @Override
        public boolean preparesInTransaction() {
            return area.preparesInTransaction();
        }

        @Override
        public void requireConnectionFor(CompletableFuture<?> call) {
            area.requireConnectionFor(call);
        }

        @Override
        public void beforeCommit() {
            call(() -> {
                area.beforeCommit();
                return area;
            });
        }
    }
}
