package io.distsync.boot.jdbc;

import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** Configures PostgreSQL mode with the database of the application. */
@EnableConfigurationProperties(JdbcSyncProperties.class)
@Import({DatabaseInitializationDependencyConfigurer.class, JdbcModeConfiguration.FlywayConfiguration.class})
class JdbcModeConfiguration {

    static final String BACKEND = "syncBackend";

    @Bean(BACKEND)
    JdbcSyncBackend syncBackend(
            @SyncDataSource ObjectProvider<DataSource> qualified,
            SyncProperties common,
            JdbcSyncProperties jdbc,
            JdbcStartup startup,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        Connector connector = jdbc.url() != null
                ? UrlConnector.of(jdbc.url(), null, null, jdbc.timeout())
                : new Connectors(beans, environment, jdbc.timeout()).derive(qualified);
        // A data source may own its server, so the backend must close first.
        for (String source : beans.getBeanNamesForType(DataSource.class, false, false)) {
            beans.registerDependentBean(source, BACKEND);
        }
        return startup.start(jdbc.builder(new BackendDataSource(connector, jdbc, environment), common)
                .deferConnection()
                .build());
    }

    @Bean
    JdbcStartup syncJdbcStartup(BeanFactory beans, Environment environment) {
        return new JdbcStartup(beans, environment);
    }

    @Bean(JdbcStartup.MIGRATED)
    @DependsOnDatabaseInitialization
    Migrated syncDatabaseMigrated() {
        return new Migrated();
    }

    /** The type of a bean that exists only for its dependencies. */
    static final class Migrated {}

    @ConditionalOnClass(name = "org.flywaydb.core.api.callback.Callback")
    static class FlywayConfiguration {

        @Bean
        FlywayCleanCallback syncFlywayCleanCallback(BeanFactory beans) {
            return new FlywayCleanCallback(beans);
        }
    }
}
