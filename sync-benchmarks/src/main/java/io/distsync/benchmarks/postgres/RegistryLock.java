package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.lock.SharedLock;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** A lock of Spring Integration's {@link JdbcLockRegistry}. A waiter tries again every 100 ms. It has no fencing token. */
record RegistryLock(Pool pool, Lock lock) implements SharedLock {

    private static final String TABLE = """
            CREATE TABLE IF NOT EXISTS int_lock (
                lock_key char(36), region varchar(100), client_id char(36),
                created_date timestamp NOT NULL, expired_after timestamp NOT NULL, PRIMARY KEY (lock_key, region))""";

    static SharedLock open(Database database) {
        Pool pool = database.pool(TABLE);
        DefaultLockRepository repository = new DefaultLockRepository(pool.dataSource());
        repository.setTransactionManager(new JdbcTransactionManager(pool.dataSource()));
        // Otherwise, each attempt on a held lock would cost an exception.
        repository.setInsertQuery(repository.getInsertQuery() + " ON CONFLICT DO NOTHING");
        repository.afterPropertiesSet();
        repository.afterSingletonsInstantiated();
        return new RegistryLock(pool, new JdbcLockRegistry(repository).obtain(NAME));
    }

    @Override
    public void runLocked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isFree() {
        return pool.query("SELECT count(*) FROM int_lock").equals("0");
    }
}
