package io.distsync.boot.internal.local;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import java.util.Set;
import java.util.function.Function;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Provides local mode. */
final class LocalModeProvider implements SyncModeProvider {

    @Override
    public String name() {
        return "local";
    }

    @Override
    public Class<?> configuration() {
        return LocalBackendConfiguration.class;
    }

    @Override
    public String describeStore(ApplicationContext context) {
        return "in the memory of this process and no prefix";
    }

    @Override
    public <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader) {
        try (SyncBackend empty = LocalSyncBackend.create()) {
            return reader.apply(empty);
        }
    }

    /** Both stores are empty at startup. */
    @Override
    public boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        return true;
    }

    /** The store is private, which is all that a prefix asks for. */
    @Override
    public Set<String> usedSettings() {
        return Set.of("prefix");
    }
}
