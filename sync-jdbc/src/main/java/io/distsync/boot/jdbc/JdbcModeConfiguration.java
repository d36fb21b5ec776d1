package io.distsync.boot.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import javax.sql.DataSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Configures JDBC mode with the database of the application. */
@EnableConfigurationProperties(JdbcSyncProperties.class)
class JdbcModeConfiguration {

    @Bean
    @DependsOnDatabaseInitialization
    JdbcSyncBackend syncBackend(DataSource dataSource, SyncProperties common, JdbcSyncProperties jdbc) {
        HikariDataSource pool = DataSourceUnwrapper.unwrap(dataSource, HikariDataSource.class);
        JdbcSyncBackend.Builder builder = JdbcSyncBackend.builder(
                        pool == null
                                ? dataSource
                                : new DriverManagerDataSource(
                                        pool.getJdbcUrl(), pool.getUsername(), pool.getPassword()))
                .prefix(common.prefix())
                .heartbeat(common.heartbeat())
                .sweep(common.lease().sweep())
                .maxPayloadBytes((int) common.maxPayloadSize().toBytes())
                .createSchema(jdbc.createSchema())
                .connections(jdbc.connections())
                .timeout(jdbc.timeout())
                .transactionIdleTimeout(jdbc.transactionIdleTimeout());
        if (jdbc.schema() != null) {
            builder.schema(jdbc.schema());
        }
        JdbcSyncBackend backend = builder.build();
        backend.connect();
        return backend;
    }
}
