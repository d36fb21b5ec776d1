package io.distsync.boot.jdbc;

import io.distsync.backend.jdbc.JdbcSetupException;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.env.Environment;

/**
 * Connects the backend after the application's migrations, because they may create the tables, and because Flyway refuses
 * a schema that has tables but no history.
 *
 * <p>The migrations normally run before the backend bean exists. If they depend on that bean, the backend connects when it
 * is first used, or else after all beans were created. The same holds if JPA initializes the database, because Hibernate
 * would hide a cycle through an entity listener and create the listener without injection.
 */
final class JdbcStartup implements SmartInitializingSingleton {

    /** The name of a bean that depends on all database initializers. */
    static final String MIGRATED = "syncDatabaseMigrated";

    private static final String READ_ONLY = "25006";

    private final BeanFactory beans;
    private final boolean jpaInitializes;
    private boolean connected;

    JdbcStartup(BeanFactory beans, Environment environment) {
        this.beans = beans;
        this.jpaInitializes =
                environment.getProperty("spring.jpa.defer-datasource-initialization", Boolean.class, false);
    }

    /** Runs the migrations and connects the backend, unless that would form a cycle. Closes the backend on a failure. */
    JdbcSyncBackend start(JdbcSyncBackend backend) {
        try {
            if (!jpaInitializes && migrate()) {
                connect(backend);
            }
            return backend;
        } catch (RuntimeException e) {
            backend.close();
            throw e;
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        JdbcSyncBackend backend = beans.getBean(JdbcModeConfiguration.BACKEND, JdbcSyncBackend.class);
        if (!connected) {
            beans.getBean(MIGRATED);
            connect(backend);
        }
    }

    private boolean migrate() {
        try {
            beans.getBean(MIGRATED);
            return true;
        } catch (BeanCreationException e) {
            if (e.contains(BeanCurrentlyInCreationException.class)) {
                return false;
            }
            throw e;
        }
    }

    /** As in the other modes, the application starts if the server is unreachable. The backend logs that and retries. */
    private void connect(JdbcSyncBackend backend) {
        connected = true;
        try {
            backend.connect();
        } catch (JdbcSetupException e) {
            throw JdbcFailures.unsuitable(e);
        } catch (RejectedException e) {
            throw JdbcFailures.rejected(e);
        } catch (BackendUnavailableException e) {
            // A primary is read-only only for a while, as during a blue/green switch.
            if (e.getCause() instanceof SQLException cause
                    && !(cause instanceof SQLTransientException)
                    && READ_ONLY.equals(cause.getSQLState())) {
                throw JdbcFailures.standby(e);
            }
        }
    }
}
