package io.distsync.boot.jdbc;

import io.distsync.backend.jdbc.JdbcSyncBackend;
import org.flywaydb.core.api.callback.Callback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Creates the tables again after Flyway has cleaned the database of a running application. It waits for the next migration,
 * because Flyway refuses a schema that has tables but no history.
 */
final class FlywayCleanCallback implements Callback, SmartInitializingSingleton {

    private final BeanFactory beans;
    private volatile boolean running;
    private volatile boolean cleaned;

    FlywayCleanCallback(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        running = true;
    }

    @Override
    public boolean supports(Event event, Context context) {
        return event == Event.AFTER_CLEAN || event == Event.AFTER_MIGRATE;
    }

    @Override
    public boolean canHandleInTransaction(Event event, Context context) {
        return false;
    }

    @Override
    public void handle(Event event, Context context) {
        if (event == Event.AFTER_CLEAN) {
            cleaned = running && beans.getBean(JdbcSyncProperties.class).createSchema();
        } else if (cleaned) {
            beans.getBean(JdbcModeConfiguration.BACKEND, JdbcSyncBackend.class).recreateSchema();
            cleaned = false;
        }
    }

    @Override
    public String getCallbackName() {
        return "distsync";
    }
}
