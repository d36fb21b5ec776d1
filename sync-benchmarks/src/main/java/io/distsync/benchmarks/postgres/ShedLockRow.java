package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Checks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/** ShedLock's JDBC provider on the database's clock. It does not renew its lease, and has no fencing token. */
record ShedLockRow(Pool pool, LockProvider provider) implements SharedLock {

    private static final String TABLE = """
            CREATE TABLE IF NOT EXISTS shedlock (
                name varchar(64) PRIMARY KEY, lock_until timestamp NOT NULL,
                locked_at timestamp NOT NULL, locked_by varchar(255) NOT NULL)""";

    /** ShedLock cannot wait, so the caller tries again as often as Spring Integration does. */
    private static final Duration RETRY = Duration.ofMillis(100);

    static SharedLock open(Database database) {
        Pool pool = database.pool(TABLE);
        return new ShedLockRow(pool, provider(pool));
    }

    private static LockProvider provider(Pool pool) {
        return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(pool.dataSource()))
                .usingDbTime()
                .build());
    }

    @Override
    public void runLocked(Runnable action) {
        Optional<SimpleLock> lock = tryLock();
        while (lock.isEmpty()) {
            Checks.pause(RETRY);
            lock = tryLock();
        }
        action.run();
        lock.get().unlock();
    }

    private Optional<SimpleLock> tryLock() {
        return provider.lock(new LockConfiguration(Instant.now(), NAME, Checks.TIMEOUT, Duration.ZERO));
    }

    @Override
    public boolean isFree() {
        return pool.query("SELECT lock_until <= timezone('utc', now()) FROM shedlock WHERE name = ?", NAME)
                .equals("t");
    }
}
