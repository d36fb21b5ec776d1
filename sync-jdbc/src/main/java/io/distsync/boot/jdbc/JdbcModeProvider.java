package io.distsync.boot.jdbc;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import java.util.Set;
import java.util.function.Function;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Provides JDBC mode. */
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
        return "in PostgreSQL";
    }

    @Override
    public <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<String> usedSettings() {
        return Set.of("jdbc", "prefix", "heartbeat", "circuit-breaker");
    }
}
