package io.distsync.boot.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSetupException;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.error.SyncException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceProperties;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Reads the store before the application has beans, on one connection and without changing the schema. The store counts
 * as empty if the properties name no PostgreSQL database, or if the migrations have not created the tables yet.
 */
final class JdbcStartupRead {

    private static final String PROPERTIES_DETAILS =
            "org.springframework.boot.jdbc.autoconfigure.PropertiesJdbcConnectionDetails";

    private JdbcStartupRead() {}

    static <R> R read(Environment environment, Function<SyncBackend, R> reader) {
        Binder binder = Binder.get(environment);
        JdbcSyncProperties jdbc = binder.bindOrCreate(JdbcSyncProperties.PREFIX, JdbcSyncProperties.class);
        Connector connector = connector(binder, jdbc);
        if (connector != null) {
            try (SyncBackend backend = jdbc.builder(
                            new BackendDataSource(connector, jdbc, environment),
                            binder.bindOrCreate("sync", SyncProperties.class))
                    .createSchema(false)
                    .connections(1)
                    .withoutSweeps()
                    .build()) {
                return reader.apply(backend);
            } catch (SyncException e) {
                if (!hasNoTables(e)) {
                    throw e;
                }
            }
        }
        try (SyncBackend empty = LocalSyncBackend.create()) {
            return reader.apply(empty);
        }
    }

    /** Returns whether the backend bean takes its connections from the properties that {@link #read} uses. */
    static boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        Binder binder = Binder.get(beans.getBean(Environment.class));
        if (binder.bindOrCreate(JdbcSyncProperties.PREFIX, JdbcSyncProperties.class)
                        .url()
                != null) {
            return true;
        }
        String[] details = beans.getBeanNamesForType(JdbcConnectionDetails.class, true, false);
        Class<?> type = details.length == 1 ? beans.getType(details[0], false) : null;
        return Connectors.isFromBoot(beans)
                && type != null
                && type.getName().equals(PROPERTIES_DETAILS)
                && usesHikari(binder);
    }

    private static @Nullable Connector connector(Binder binder, JdbcSyncProperties jdbc) {
        if (jdbc.url() != null) {
            return UrlConnector.of(jdbc.url(), null, null, jdbc.timeout());
        }
        DataSourceProperties source = binder.bindOrCreate("spring.datasource", DataSourceProperties.class);
        String url = source.getUrl();
        if (!StringUtils.hasText(url) || UrlConnector.isOtherDatabase(url)) {
            return null;
        }
        return usesHikari(binder)
                ? Hikari.connector(source, binder, jdbc.timeout())
                : UrlConnector.of(url, source.getUsername(), source.getPassword(), jdbc.timeout());
    }

    private static boolean usesHikari(Binder binder) {
        return ClassUtils.isPresent(Connectors.HIKARI, null)
                && binder.bind("spring.datasource.type", String.class)
                        .orElse(Connectors.HIKARI)
                        .equals(Connectors.HIKARI);
    }

    private static boolean hasNoTables(@Nullable Throwable failure) {
        return failure instanceof JdbcSetupException setup
                ? setup.problem() == JdbcSetupException.Problem.MISSING_SCHEMA
                        || setup.problem() == JdbcSetupException.Problem.NAME_CLASH
                        || setup.problem() == JdbcSetupException.Problem.UNSUPPORTED_DATABASE
                : failure != null && hasNoTables(failure.getCause());
    }

    /** Loads only if HikariCP is present. */
    private static final class Hikari {

        /** Configures a pool as Spring Boot does. The pool never starts, so it needs no closing. */
        static @Nullable Connector connector(DataSourceProperties source, Binder binder, Duration timeout) {
            HikariDataSource pool = source.initializeDataSourceBuilder()
                    .type(HikariDataSource.class)
                    .build();
            binder.bind("spring.datasource.hikari", Bindable.ofInstance(pool));
            return HikariConnector.of(pool, timeout);
        }
    }
}
