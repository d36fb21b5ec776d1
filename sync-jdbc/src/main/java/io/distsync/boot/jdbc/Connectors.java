package io.distsync.boot.jdbc;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.util.ClassUtils;

/**
 * Derives a connector from the data sources of the application. The connector bypasses the application's pool, because
 * transactions that wait for the backend could otherwise hold all connections.
 */
final class Connectors {

    static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";

    private static final String BOOT_POOLS = "org.springframework.boot.jdbc.autoconfigure.DataSourceConfiguration$";

    /** Matches the settings of other pools that change the server, the user or the session of a connection. */
    private static final Pattern CONNECTION_SETTING =
            Pattern.compile("(?i).*(url|user|password|propert|sql|schema|datasource|factory|interceptor).*");

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Duration timeout;

    Connectors(ConfigurableListableBeanFactory beans, Environment environment, Duration timeout) {
        this.beans = beans;
        this.environment = environment;
        this.timeout = timeout;
    }

    /** Returns a connector for the bean with {@link SyncDataSource}, or else for the primary data source. */
    Connector derive(ObjectProvider<DataSource> qualified) {
        DataSource dedicated = unique(qualified);
        DataSource source = dedicated != null ? dedicated : unique(beans.getBeanProvider(DataSource.class));
        if (source == null) {
            throw JdbcFailures.noDataSource();
        }
        rejectRouting(source);
        Connector copy = copy(source);
        if (copy != null) {
            return copy;
        }
        if (dedicated != null) {
            return Connector.of(dedicated);
        }
        if (isFromBoot(beans) && !hasConnectionSettings()) {
            JdbcConnectionDetails details = beans.getBean(JdbcConnectionDetails.class);
            return UrlConnector.of(details.getJdbcUrl(), details.getUsername(), details.getPassword(), timeout);
        }
        String product = productOf(source);
        throw product == null || product.equals("PostgreSQL")
                ? JdbcFailures.cannotCopy(source)
                : JdbcFailures.otherDatabase(product);
    }

    /** Returns whether the only data source is the pool that Spring Boot has configured. Creates no bean. */
    static boolean isFromBoot(ConfigurableListableBeanFactory beans) {
        String[] names = beans.getBeanNamesForType(DataSource.class, true, false);
        return names.length == 1
                && beans.containsBeanDefinition(names[0])
                && String.valueOf(beans.getBeanDefinition(names[0]).getFactoryBeanName())
                        .startsWith(BOOT_POOLS);
    }

    /** The backend's threads have no lookup key, and a topic must always lead to the same database. */
    static void rejectRouting(DataSource source) {
        if (unwrap(source, AbstractRoutingDataSource.class) != null) {
            throw JdbcFailures.routing();
        }
    }

    /** Looks through lazy, transaction-aware and observing proxies. */
    static <T> @Nullable T unwrap(DataSource source, Class<T> type) {
        try {
            return type.isInstance(source) ? type.cast(source) : source.isWrapperFor(type) ? source.unwrap(type) : null;
        } catch (SQLException | UnsupportedOperationException e) {
            return null;
        }
    }

    private @Nullable Connector copy(DataSource source) {
        if (unwrap(source, UserCredentialsDataSourceAdapter.class) != null
                || unwrap(source, SingleConnectionDataSource.class) != null) {
            return null;
        }
        Connector pool =
                ClassUtils.isPresent(HIKARI, beans.getBeanClassLoader()) ? HikariConnector.of(source, timeout) : null;
        if (pool != null) {
            return pool;
        }
        DataSource plain = unwrap(source, AbstractDriverBasedDataSource.class);
        plain = plain != null ? plain : unwrap(source, PGSimpleDataSource.class);
        return plain == null ? null : Connector.of(plain);
    }

    private boolean hasConnectionSettings() {
        Binder binder = Binder.get(environment);
        return Stream.of("tomcat", "dbcp2", "oracleucp")
                .flatMap(pool -> binder
                        .bind("spring.datasource." + pool, Bindable.mapOf(String.class, Object.class))
                        .map(settings -> List.copyOf(settings.keySet()))
                        .orElse(List.of())
                        .stream())
                .anyMatch(name ->
                        CONNECTION_SETTING.matcher(name.replace("-", "")).matches());
    }

    private static @Nullable DataSource unique(ObjectProvider<DataSource> candidates) {
        try {
            return candidates.getIfAvailable();
        } catch (NoUniqueBeanDefinitionException e) {
            throw JdbcFailures.ambiguous(e.getBeanNamesFound());
        }
    }

    private static @Nullable String productOf(DataSource source) {
        try {
            return JdbcUtils.extractDatabaseMetaData(source, DatabaseMetaData::getDatabaseProductName);
        } catch (MetaDataAccessException e) {
            return null;
        }
    }
}
