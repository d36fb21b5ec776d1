package io.distsync.boot.jdbc;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Configuration properties for JDBC mode. */
@ConfigurationProperties("sync.jdbc")
public record JdbcSyncProperties(
        @Nullable String url,
        @Nullable String username,
        @Nullable String password,
        @Nullable String schema,
        @DefaultValue("true") boolean createSchema,
        @DefaultValue("4") int connections,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("10s") Duration transactionIdleTimeout) {}
