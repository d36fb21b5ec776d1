package io.distsync.boot.internal.raft;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Provides Raft mode. */
final class RaftModeProvider implements SyncModeProvider {

    @Override
    public String name() {
        return "raft";
    }

    @Override
    public Class<?> configuration() {
        return RaftBackendConfiguration.class;
    }

    @Override
    public String describeStore(ApplicationContext context) {
        return "on the disks of the members and no prefix";
    }

    @Override
    public <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader) {
        SyncRaftProperties properties = Binder.get(environment).bindOrCreate("sync.raft", SyncRaftProperties.class);
        return RaftStartupRead.read(properties.determineDirectory(), topic, reader);
    }

    @Override
    public boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        return true;
    }

    @Override
    public boolean readsOffline() {
        return true;
    }

    @Override
    public Map<String, List<String>> requiredLibraries() {
        return Map.of("io.distsync:sync-raft", List.of("org.apache.ratis.server.RaftServer"));
    }
}
