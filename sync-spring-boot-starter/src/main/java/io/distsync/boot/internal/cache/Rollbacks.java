package io.distsync.boot.internal.cache;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractTransactionStatus;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Detects code that returns normally from a transaction that it has marked for rollback, that the database has
 * aborted, or that allows dirty reads. Its result may describe rows that were never committed. Such a transaction begins and ends within the code, so
 * a cache cannot take part in it.
 */
final class Rollbacks {

    private static final ThreadLocal<Long> COUNT = ThreadLocal.withInitial(() -> 0L);
    private static final ThreadLocal<Boolean> WATCHED = ThreadLocal.withInitial(() -> false);

    private Rollbacks() {}

    /** Calls {@code work}, and then {@code onRollback} if the work has rolled back. */
    static <T extends @Nullable Object> T watch(Supplier<T> work, Consumer<T> onRollback) {
        long before = COUNT.get();
        boolean nested = WATCHED.get();
        WATCHED.set(true);
        try {
            T result = work.get();
            if (COUNT.get() != before) {
                onRollback.accept(result);
            }
            return result;
        } finally {
            WATCHED.set(nested);
        }
    }

    /** Calls {@code work}, and throws {@link Withheld} if it has rolled back. A cache stores nothing after a failure. */
    static <T extends @Nullable Object> T withhold(Object caller, Supplier<T> work) {
        return watch(work, result -> {
            throw new Withheld(caller, result);
        });
    }

    /** Carries a rolled-back result past the cache. It also reaches the callers that have waited for the load. */
    static final class Withheld extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final transient Object caller;
        private final transient @Nullable Object result;

        private Withheld(Object caller, @Nullable Object result) {
            super("the loader has rolled back its transaction", null, false, false);
            this.caller = caller;
            this.result = result;
        }

        /** Returns the result to the caller that has loaded it. Any other caller loads its own. */
        @SuppressWarnings({"unchecked", "NullAway"}) // The same caller has produced the result with the same work.
        <T extends @Nullable Object> T resultFor(Object receiver, Supplier<T> work) {
            return receiver == caller ? (T) result : work.get();
        }
    }

    /** Reports the ends of transactions to the cached calls around them. Isolates the optional dependency on spring-tx. */
    static final class Listener implements TransactionExecutionListener {

        static void addTo(Object bean) {
            if (bean instanceof ConfigurableTransactionManager manager) {
                manager.addListener(new Listener());
            }
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (ThreadCacheTransactions.allowsDirtyReads()) {
                COUNT.set(COUNT.get() + 1);
            }
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (transaction instanceof DefaultTransactionStatus status
                    && status.isNewTransaction()
                    && !status.isReadOnly()) {
                CachedCall call = SyncCacheInterceptor.currentCall();
                if (call != null) {
                    call.onCommit();
                }
                forgetValuesIfAborted(status);
            }
        }

        /** Examines the connection only if a cache depends on the outcome, because a lazy proxy would open it. */
        private static void forgetValuesIfAborted(DefaultTransactionStatus status) {
            List<DeferredWrites> deferred = ThreadCacheTransactions.allWrites();
            if ((WATCHED.get() || !deferred.isEmpty()) && AbortedTransactions.isAborted(status)) {
                COUNT.set(COUNT.get() + 1);
                deferred.forEach(DeferredWrites::forgetValues);
            }
        }

        /** Ignores a rollback after an exception, which returns no result. */
        @Override
        public void beforeRollback(TransactionExecution transaction) {
            if (transaction instanceof AbstractTransactionStatus status
                    && status.isLocalRollbackOnly()
                    && !status.isReadOnly()) {
                COUNT.set(COUNT.get() + 1);
            }
        }
    }
}
