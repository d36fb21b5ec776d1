package io.distsync.boot.internal.cache;

import io.distsync.boot.internal.method.ResourcelessTransactions;
import io.distsync.cache.SyncCache;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Defers the writes to one cache until Spring's thread-bound transaction commits. Requires spring-tx. */
final class ThreadCacheTransactions implements CacheTransactions {

    /*
     * Threads. Each transaction binds its own writes to its thread. `open` counts these transactions, so that a read
     * needs no thread-local lookup while there are none.
     */

    private final SyncCache<Object, Object> cache;
    private final AtomicInteger open = new AtomicInteger();

    ThreadCacheTransactions(SyncCache<Object, Object> cache) {
        this.cache = cache;
    }

    @Override
    public boolean seesUncommittedData() {
        return isActive() && (!TransactionSynchronizationManager.isCurrentTransactionReadOnly() || allowsDirtyReads());
    }

    static boolean allowsDirtyReads() {
        return Objects.equals(
                TransactionSynchronizationManager.getCurrentTransactionIsolationLevel(),
                TransactionDefinition.ISOLATION_READ_UNCOMMITTED);
    }

    @Override
    public boolean defer(CacheWrite write) {
        if (!(write instanceof CacheWrite.Fill ? seesUncommittedData() : isActive())) {
            return false;
        }
        // The commit of this transaction does not confirm the rows of another one.
        CacheWrite confirmed = allowsDirtyReads() ? write.withoutValue() : write;
        if (confirmed != null) {
            DeferredWrites writes = bound();
            writes.add(confirmed);
            writes.storeIfCommitting();
        }
        return true;
    }

    @Override
    public void evictOnRollback(Object key) {
        if (isActive()) {
            bound().evictOnRollback(key);
        }
    }

    @Override
    public DeferredWrites.@Nullable Handle join() {
        return isActive() ? bound().new Handle(allowsDirtyReads()) : null;
    }

    @Override
    public CompletableFuture<?> whenApplied() {
        DeferredWrites writes = current();
        return writes == null ? CompletableFuture.completedFuture(null) : writes.applied;
    }

    private DeferredWrites bound() {
        DeferredWrites writes = current();
        if (writes == null) {
            writes = new DeferredWrites(cache, StoredInvalidations.current());
            TransactionSynchronizationManager.registerSynchronization(new Completion(writes));
            TransactionSynchronizationManager.bindResource(this, writes);
            open.incrementAndGet();
        }
        return writes;
    }

    @Override
    public @Nullable DeferredWrites affecting(Object key) {
        DeferredWrites writes = open.get() == 0 ? null : current();
        return writes != null && writes.affects(key) ? writes : null;
    }

    private @Nullable DeferredWrites current() {
        return (DeferredWrites) TransactionSynchronizationManager.getResource(this);
    }

    /** Returns the writes of the calling thread's transaction to all caches, also while it commits. */
    static List<DeferredWrites> allWrites() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                ? TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(Completion.class::isInstance)
                        .map(each -> ((Completion) each).writes)
                        .toList()
                : List.of();
    }

    private static boolean isActive() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive()
                && !ResourcelessTransactions.isCurrent();
    }

    private final class Completion implements TransactionSynchronization, PriorityOrdered {

        private final DeferredWrites writes;
        private boolean completing;
        private @Nullable RuntimeException failure;

        Completion(DeferredWrites writes) {
            this.writes = writes;
        }

        /** Runs first, because other callbacks may announce the change to readers of the cache. */
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            writes.suspend();
            unbind();
        }

        private void unbind() {
            if (current() == writes) {
                TransactionSynchronizationManager.unbindResource(ThreadCacheTransactions.this);
            }
        }

        @Override
        public void resume() {
            if (!completing) {
                TransactionSynchronizationManager.bindResource(ThreadCacheTransactions.this, writes);
            }
        }

        @Override
        public void savepointRollback(Object savepoint) {
            writes.forgetValues();
        }

        /** Unbinds the writes early, because JTA may complete the transaction on another thread. */
        @Override
        public void beforeCompletion() {
            completing = true;
            unbind();
        }

        @Override
        public void afterCommit() {
            try {
                writes.apply();
            } catch (RuntimeException e) {
                failure = e;
            }
        }

        /** Spring logs an exception from this method. One from afterCommit would make the commit appear to fail. */
        @Override
        public void afterCompletion(int status) {
            unbind();
            open.decrementAndGet();
            if (status != STATUS_COMMITTED) {
                // The method of a write may have committed in a transaction of its own.
                writes.forgetValues();
            }
            writes.apply();
            if (failure != null) {
                throw failure;
            }
        }
    }
}
