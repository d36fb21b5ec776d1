package io.distsync.boot.internal.cache;

import io.distsync.backend.Payload;
import io.distsync.boot.autoconfigure.cache.InvalidationOutbox;
import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.internal.recipe.cache.TopicCacheStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * The invalidations of all caches in one read-write transaction. They enter the {@link InvalidationOutbox} directly before
 * the commit, and leave it when the node has delivered its own writes. Requires spring-tx.
 */
final class StoredInvalidations implements TransactionSynchronization, PriorityOrdered {

    /*
     * Threads. An asynchronous method adds on any thread, so the monitor guards `unstored` and `sends`. Only the thread of
     * the transaction uses the outbox and the other fields.
     */

    /** Bounds the size of the messages. For more keys, the outbox clears the cache. */
    private static final int MAX_KEYS = 10_000;

    /** The id of a clear. No key has it. */
    static final String ALL = "";

    private record Invalidation(DeferrableCache<?> cache, String id) {}

    private final Supplier<InvalidationOutbox> outbox;
    private final Thread thread = Thread.currentThread();
    private final @Nullable CachedCall enclosingCall = SyncCacheInterceptor.currentCall();
    private final List<Invalidation> unstored = new ArrayList<>();
    private final Set<CompletableFuture<?>> sends = new HashSet<>();
    private final IdentityHashMap<Object, Integer> sizeAtSavepoint = new IdentityHashMap<>(1);
    private final Set<DeferrableCache<?>> caches = new HashSet<>();
    private final List<Runnable> withdrawals = new ArrayList<>();
    private boolean committing;

    private StoredInvalidations(Supplier<InvalidationOutbox> outbox) {
        this.outbox = outbox;
    }

    /** Returns the invalidations of the calling thread's transaction, or {@code null} if it stores none. */
    static @Nullable StoredInvalidations current() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof StoredInvalidations invalidations) {
                    return invalidations;
                }
            }
        }
        return null;
    }

    /** Returns whether the transaction has begun inside the call, and therefore commits before the writes of the call. */
    boolean isInside(CachedCall call) {
        return enclosingCall == call;
    }

    /**
     * Adds the invalidation of a key or of {@link #ALL} keys, without I/O.
     *
     * @param sent completes when the node has applied its own write
     */
    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    synchronized void add(DeferrableCache<?> cache, String id, CompletableFuture<?> sent) {
        unstored.add(new Invalidation(cache, id));
        sends.add(sent);
    }

    /** Stores the added invalidations once the commit has begun. An entity listener adds more while JPA flushes. */
    void storeIfCommitting() {
        if (!Thread.currentThread().equals(thread) || !committing) {
            return;
        }
        List<Payload> messages = new ArrayList<>();
        takeUnstored().forEach((cache, ids) -> {
            caches.add(cache);
            messages.addAll(
                    cache.invalidationsOf(ids.contains(ALL) || ids.size() > MAX_KEYS ? List.of() : List.copyOf(ids)));
        });
        if (!messages.isEmpty()) {
            withdrawals.add(outbox.get().store(TopicCacheStore.TOPIC.name(), messages));
        }
    }

    private synchronized Map<DeferrableCache<?>, Set<String>> takeUnstored() {
        Map<DeferrableCache<?>, Set<String>> ids = new LinkedHashMap<>();
        unstored.forEach(each ->
                ids.computeIfAbsent(each.cache(), absent -> new HashSet<>()).add(each.id()));
        unstored.clear();
        return ids;
    }

    /** Runs first, so that the writes of other {@code afterCommit} callbacks find that the commit is over. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public synchronized void savepoint(Object savepoint) {
        sizeAtSavepoint.put(savepoint, unstored.size());
    }

    @Override
    public synchronized void savepointRollback(Object savepoint) {
        int kept = Math.min(sizeAtSavepoint.getOrDefault(savepoint, Integer.MAX_VALUE), unstored.size());
        unstored.subList(kept, unstored.size()).clear();
    }

    @Override
    public void afterCommit() {
        committing = false;
        if (!withdrawals.isEmpty()) {
            var unused = allSent().thenRun(() -> {
                if (caches.stream().noneMatch(DeferrableCache::hasUndelivered)) {
                    withdrawals.forEach(Runnable::run);
                }
            });
        }
    }

    private synchronized CompletableFuture<Void> allSent() {
        return CompletableFuture.allOf(sends.toArray(CompletableFuture[]::new));
    }

    @Override
    public void afterCompletion(int status) {
        committing = false;
    }

    /** Follows the transactions of a manager. A synchronization alone would run before other callbacks that still evict. */
    record Listener(Supplier<InvalidationOutbox> outbox) implements TransactionExecutionListener {

        static void addTo(Object bean, BeanFactory beans) {
            if (bean instanceof ConfigurableTransactionManager manager && SyncCacheInterceptor.hasOutbox(beans)) {
                manager.addListener(new Listener(SingletonSupplier.of(() -> beans.getBean(InvalidationOutbox.class))));
            }
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
            if (beginFailure == null && isOutermost(transaction) && !transaction.isReadOnly()) {
                TransactionSynchronizationManager.registerSynchronization(new StoredInvalidations(outbox));
            }
        }

        /** JPA attempts the commit of a transaction that must roll back, in order to report the rollback. */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            StoredInvalidations invalidations = isOutermost(transaction) ? current() : null;
            if (invalidations != null && !transaction.isRollbackOnly()) {
                invalidations.committing = true;
                invalidations.storeIfCommitting();
            }
        }

        private static boolean isOutermost(TransactionExecution transaction) {
            return transaction instanceof DefaultTransactionStatus status
                    && status.isNewTransaction()
                    && status.isNewSynchronization();
        }
    }
}
