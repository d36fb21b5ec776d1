package io.distsync.boot.jdbc;

import io.distsync.error.NotAppliedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Registers an {@link ObservedTransaction} for each transaction of one manager. A synchronization alone would not suffice. It
 * cannot tell which manager owns the transaction, and if it is registered during the commit, it misses the earlier callbacks.
 */
final class TransactionObserver implements TransactionExecutionListener {

    private final AbstractPlatformTransactionManager manager;

    /** Spring has already removed the synchronizations of a transaction when it reports the rollback. */
    private final Map<TransactionExecution, NotAppliedException> lostConnections =
            Collections.synchronizedMap(new WeakHashMap<>());

    private TransactionObserver(AbstractPlatformTransactionManager manager) {
        this.manager = manager;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure == null && transaction instanceof DefaultTransactionStatus status && isOutermost(status)) {
            TransactionSynchronizationManager.registerSynchronization(
                    new ObservedTransaction(manager, status, failure -> lostConnections.putIfAbsent(status, failure)));
        }
    }

    /** Runs after the {@code beforeCommit} callbacks of the application, because they may still write. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (transaction instanceof DefaultTransactionStatus status && isOutermost(status)) {
            ObservedTransaction.find().ifPresent(ObservedTransaction::verify);
        }
    }

    /** A rollback fails on a lost connection. Spring would throw that failure, which hides the reason for the loss. */
    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        if (rollbackFailure != null) {
            NotAppliedException loss = lostConnections.remove(transaction);
            if (loss != null) {
                loss.addSuppressed(rollbackFailure);
                throw loss;
            }
        }
    }

    private static boolean isOutermost(DefaultTransactionStatus status) {
        return status.isNewTransaction() && status.isNewSynchronization();
    }

    /** Adds an observer to each transaction manager, including those that the application defines. */
    static final class Installer implements BeanPostProcessor {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String beanName) {
            if (bean instanceof AbstractPlatformTransactionManager manager) {
                List<TransactionExecutionListener> listeners =
                        new ArrayList<>(manager.getTransactionExecutionListeners());
                if (listeners.stream().noneMatch(TransactionObserver.class::isInstance)) {
                    listeners.add(new TransactionObserver(manager));
                    manager.setTransactionExecutionListeners(listeners);
                }
            }
            return bean;
        }
    }
}
