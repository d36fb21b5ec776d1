package io.distsync.boot.jdbc;

import io.distsync.error.NotAppliedException;
import io.distsync.transaction.SyncTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** One physical Spring transaction. It passes its savepoints and its end to the services that have joined it, if any. */
final class ObservedTransaction implements TransactionSynchronization, PriorityOrdered {

    private static final Logger log = LoggerFactory.getLogger(ObservedTransaction.class);

    private static final boolean JPA_PRESENT = ClassUtils.isPresent(
                    "org.springframework.orm.jpa.JpaTransactionManager", ObservedTransaction.class.getClassLoader())
            && ClassUtils.isPresent("jakarta.persistence.EntityManager", ObservedTransaction.class.getClassLoader());

    private final PlatformTransactionManager manager;
    private final DefaultTransactionStatus status;
    private final Consumer<NotAppliedException> lossListener;
    private final Map<Participation.Factory, Participation> participations = new HashMap<>(1);
    private Runnable lastStep = () -> {};
    private boolean suspended;
    private boolean ending;
    private boolean flushed;

    ObservedTransaction(
            PlatformTransactionManager manager,
            DefaultTransactionStatus status,
            Consumer<NotAppliedException> lossListener) {
        this.manager = manager;
        this.status = status;
        this.lossListener = lossListener;
    }

    static Optional<ObservedTransaction> find() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof ObservedTransaction transaction) {
                    return Optional.of(transaction);
                }
            }
        }
        return Optional.empty();
    }

    static ObservedTransaction current() {
        return find().orElseThrow(() -> new IllegalTransactionStateException(
                TransactionSynchronizationManager.isSynchronizationActive()
                                && TransactionSynchronizationManager.isActualTransactionActive()
                        ? "the transaction manager of the current transaction is not a bean; declare it as a bean"
                        : "this thread has no active transaction; annotate the method with @Transactional, or use a"
                                + " TransactionTemplate"));
    }

    SyncTransaction join(Participation.Factory factory) {
        if (ending) {
            throw new IllegalTransactionStateException(
                    "the transaction has ended; after a commit, start another one with the propagation REQUIRES_NEW");
        }
        if (status.isReadOnly()) {
            throw new IllegalTransactionStateException(
                    "the current transaction is read-only; read through the SyncService, or remove readOnly");
        }
        return participations
                .computeIfAbsent(factory, absent -> factory.join(this))
                .transaction();
    }

    /**
     * Makes a step the last one before the commit, unless the store cannot join this transaction. The store joins only then, so
     * its idle timeout does not apply to the earlier work.
     */
    void endWith(Participation.Factory factory, Consumer<SyncTransaction> step) {
        lastStep = () -> tryJoin(factory).ifPresent(participation -> {
            status.flush();
            step.accept(participation.transaction());
        });
    }

    /** Lets this transaction only roll back, unless it is certain that the store cannot join it. */
    void rollBackIfJoinable(Participation.Factory factory) {
        try {
            tryJoin(factory).ifPresent(participation -> status.setRollbackOnly());
        } catch (RuntimeException e) {
            log.debug("Failed to identify the database of a transaction", e);
            status.setRollbackOnly();
        }
    }

    private Optional<Participation> tryJoin(Participation.Factory factory) {
        try {
            return status.isReadOnly()
                    ? Optional.empty()
                    : Optional.of(participations.computeIfAbsent(factory, absent -> factory.join(this)));
        } catch (IllegalTransactionStateException otherDatabase) {
            return Optional.empty();
        }
    }

    /** Returns the connection that this transaction's manager will commit. */
    Connection connection() {
        return findConnection()
                .orElseThrow(
                        () -> new IllegalTransactionStateException(
                                "the current transaction belongs to a "
                                        + manager.getClass().getName()
                                        + ", which exposes no JDBC connection; use a JdbcTransactionManager or a JpaTransactionManager"));
    }

    Optional<Connection> findConnection() {
        DataSource dataSource = dataSource();
        return dataSource != null
                        && TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder
                ? Optional.of(holder.getConnection())
                : Optional.empty();
    }

    private @Nullable DataSource dataSource() {
        if (manager instanceof DataSourceTransactionManager jdbc) {
            return jdbc.getDataSource();
        }
        return JPA_PRESENT && manager instanceof JpaTransactionManager jpa ? jpa.getDataSource() : null;
    }

    /**
     * Limits a statement to the remaining time of the transaction, as {@code JdbcTemplate} does. The verification belongs to the
     * commit, which has no limit. Spring would not even roll back if it threw a {@code TransactionTimedOutException}.
     */
    void applyTimeout(Statement statement) throws SQLException {
        if (!ending) {
            DataSourceUtils.applyTransactionTimeout(statement, dataSource());
        }
    }

    /** Reports that a joined call has lost the connection, so that the transaction cannot commit any more. */
    void connectionLost(NotAppliedException failure) {
        lossListener.accept(failure);
    }

    void requireNotSuspended() {
        if (suspended) {
            throw new IllegalTransactionStateException(
                    "this SyncTransaction belongs to a suspended transaction; call SyncTransactions.current() again");
        }
    }

    /** Writes pending entities, so that every transaction locks its rows before its topics. */
    void flushOnce() {
        if (!flushed) {
            flushed = true;
            status.flush();
        }
    }

    void verify() {
        ending = true;
        if (!status.isGlobalRollbackOnly()) { // JPA attempts the commit in order to report the rollback.
            lastStep.run();
            participations.values().forEach(Participation::beforeCommit);
        }
    }

    /** Runs first, so that the application's {@code afterCommit} callbacks see the changes and can write their topics. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        suspended = true;
    }

    @Override
    public void resume() {
        suspended = false;
    }

    @Override
    public void savepoint(Object savepoint) {
        participations.values().forEach(each -> each.savepoint(savepoint));
    }

    @Override
    public void savepointRollback(Object savepoint) {
        participations.values().forEach(each -> each.rollBackTo(savepoint));
    }

    @Override
    public void afterCommit() {
        participations.values().forEach(Participation::afterCommit);
    }

    @Override
    public void afterCompletion(int outcome) {
        ending = true;
        participations.values().forEach(Participation::close);
    }
}
