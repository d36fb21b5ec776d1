package io.distsync.boot.jdbc;

import java.util.ArrayList;
import java.util.List;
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
record TransactionObserver(AbstractPlatformTransactionManager manager) implements TransactionExecutionListener {

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure == null && transaction instanceof DefaultTransactionStatus status && isOutermost(status)) {
            TransactionSynchronizationManager.registerSynchronization(new ObservedTransaction(manager, status));
        }
    }

    /** Runs after the {@code beforeCommit} callbacks of the application, because they may still write. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (transaction instanceof DefaultTransactionStatus status && isOutermost(status)) {
            ObservedTransaction.find().ifPresent(ObservedTransaction::verify);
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
