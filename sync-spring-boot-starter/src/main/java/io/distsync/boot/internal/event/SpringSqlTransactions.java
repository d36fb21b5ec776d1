package io.distsync.boot.internal.event;

import io.distsync.event.SqlReadModel;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.dao.RecoverableDataAccessException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Runs the statements of a {@link SqlReadModel} in Spring's transactions. */
public final class SpringSqlTransactions implements SqlReadModel.Transactions {

    private final DataSource dataSource;
    private final PlatformTransactionManager manager;

    private SpringSqlTransactions(DataSource dataSource, PlatformTransactionManager manager) {
        this.dataSource = targetOf(dataSource);
        this.manager = manager;
    }

    /**
     * Uses the given transaction manager.
     *
     * @throws IllegalArgumentException if it does not manage the data source
     */
    public static SqlReadModel.Transactions of(DataSource dataSource, PlatformTransactionManager manager) {
        Objects.requireNonNull(dataSource, "dataSource");
        if (!manages(Objects.requireNonNull(manager, "transactionManager"), dataSource)) {
            throw new IllegalArgumentException(notManaged(manager, dataSource));
        }
        return new SpringSqlTransactions(dataSource, manager);
    }

    /** Uses the first candidate that manages the data source, or else a new JDBC transaction manager. */
    public static SqlReadModel.Transactions select(
            DataSource dataSource, Stream<PlatformTransactionManager> candidates) {
        return new SpringSqlTransactions(
                dataSource,
                candidates
                        .filter(candidate -> manages(candidate, dataSource))
                        .findFirst()
                        .orElseGet(() -> new JdbcTransactionManager(dataSource)));
    }

    private static boolean manages(PlatformTransactionManager manager, DataSource dataSource) {
        return dataSourceOf(manager) instanceof DataSource managed
                && TransactionSynchronizationUtils.unwrapResourceIfNecessary(managed)
                        .equals(TransactionSynchronizationUtils.unwrapResourceIfNecessary(targetOf(dataSource)));
    }

    /** The managers for JDBC, JPA and Hibernate have this property, but no common type declares it. */
    private static @Nullable Object dataSourceOf(PlatformTransactionManager manager) {
        Object target = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(manager), manager);
        Method getter = ClassUtils.getMethodIfAvailable(target.getClass(), "getDataSource");
        return getter == null ? null : ReflectionUtils.invokeMethod(getter, target);
    }

    /** A transaction manager binds its connection to the target of this proxy. */
    private static DataSource targetOf(DataSource dataSource) {
        return dataSource instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNullElse(proxy.getTargetDataSource(), dataSource)
                : dataSource;
    }

    @Override
    public void run(SqlReadModel.Work work) throws SQLException {
        try {
            runInTransaction(work);
        } catch (TransientDataAccessException | RecoverableDataAccessException | TransactionTimedOutException e) {
            throw new SQLTransientException(e); // The projection does not know Spring's exceptions.
        }
    }

    /** {@code TransactionTemplate} would throw the failure of a rollback, which hides a timeout that caused it. */
    private void runInTransaction(SqlReadModel.Work work) throws SQLException {
        TransactionStatus transaction = manager.getTransaction(TransactionDefinition.withDefaults());
        try {
            work.run(connection());
        } catch (Throwable failure) {
            try {
                manager.rollback(transaction);
            } catch (RuntimeException e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
        manager.commit(transaction);
    }

    private Connection connection() {
        // A JPA dialect may keep its connection to itself.
        if (!(TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder)) {
            throw new IllegalStateException(notManaged(manager, dataSource));
        }
        return holder.getConnection();
    }

    private static String notManaged(PlatformTransactionManager manager, DataSource dataSource) {
        return "transaction manager " + manager.getClass().getName() + " does not manage the given "
                + dataSource.getClass().getName() + "; pass the JDBC or JPA transaction manager of that data source";
    }
}
