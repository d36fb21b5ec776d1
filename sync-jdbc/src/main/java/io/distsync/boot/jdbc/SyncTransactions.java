package io.distsync.boot.jdbc;

import io.distsync.transaction.SyncTransaction;

/**
 * Gives access to states, maps and event stores inside the current Spring transaction. This bean exists in every mode, but it
 * works only with {@code sync.mode=jdbc} and in tests with {@code @AutoConfigureSync}. Thread-safe.
 *
 * <pre>
 * &#64;Transactional
 * public void place(Order order) {
 *     orders.save(order);
 *     transactions.current().update(Stock.class, stock -&gt; stock.minus(1));
 * }
 * </pre>
 *
 * <p>The transaction manager must be a bean of the type {@code JdbcTransactionManager}, {@code DataSourceTransactionManager} or
 * {@code JpaTransactionManager}. JPA is flushed before the first topic is locked. A deadlock, a serialization failure or a lock
 * timeout causes a {@link org.springframework.dao.ConcurrencyFailureException}, after which the application can repeat the
 * whole transaction.
 */
public interface SyncTransactions {

    /**
     * Returns the operations of the current transaction. All calls within one transaction return the same object.
     *
     * @throws org.springframework.transaction.IllegalTransactionStateException if the thread has no active read-write
     *     transaction on the database of the store
     * @throws IllegalStateException if the mode is not {@code jdbc}
     */
    SyncTransaction current();
}
