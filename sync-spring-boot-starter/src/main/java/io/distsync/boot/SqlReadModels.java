package io.distsync.boot;

import io.distsync.boot.internal.event.SpringSqlTransactions;
import io.distsync.event.SqlReadModel;
import javax.sql.DataSource;
import org.springframework.transaction.PlatformTransactionManager;

/** Creates {@link SqlReadModel}s that use Spring's transaction management. It requires {@code spring-jdbc}. */
public final class SqlReadModels {

    private SqlReadModels() {}

    /**
     * Returns a read model whose handler runs in a transaction of the manager, without I/O. Writes through {@code
     * JdbcTemplate}, {@code JdbcClient}, JPA or the handler's connection commit or roll back with the checkpoint.
     *
     * @param dataSource the database with the checkpoint table and the handler's tables
     * @param transactionManager a JDBC, JPA or Hibernate transaction manager
     * @param name identifies the row in the checkpoint table
     * @throws IllegalArgumentException if the transaction manager does not manage the data source
     */
    public static <E> SqlReadModel<E> of(
            DataSource dataSource,
            PlatformTransactionManager transactionManager,
            String name,
            SqlReadModel.Handler<E> handler) {
        return SqlReadModel.of(SpringSqlTransactions.of(dataSource, transactionManager), name, handler);
    }
}
