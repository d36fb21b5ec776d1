package io.distsync.boot.jdbc;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.autoconfigure.SyncProperties;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Provides PostgreSQL mode. */
final class JdbcModeProvider implements SyncModeProvider {

    @Override
    public String name() {
        return "jdbc";
    }

    @Override
    public Class<?> configuration() {
        return JdbcModeConfiguration.class;
    }

    @Override
    public String describeStore(ApplicationContext context) {
        JdbcSyncProperties jdbc = context.getBean(JdbcSyncProperties.class);
        return "in the PostgreSQL database of "
                + (jdbc.url() == null ? "the application's data source" : "sync.jdbc.url") + " and the prefix '"
                + context.getBean(SyncProperties.class).prefix() + "'";
    }

    @Override
    public <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader) {
        return JdbcStartupRead.read(environment, reader);
    }

    @Override
    public boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        return JdbcStartupRead.readsStoreOf(beans);
    }

    @Override
    public Map<String, List<String>> requiredLibraries() {
        return Map.of(
                "org.postgresql:postgresql",
                List.of("org.postgresql.Driver"),
                "org.springframework.boot:spring-boot-starter-jdbc",
                List.of(
                        "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        "org.springframework.jdbc.datasource.AbstractDataSource"));
    }

    @Override
    public Set<String> usedSettings() {
        return Set.of("jdbc", "prefix", "heartbeat", "circuit-breaker");
    }
}
