package io.distsync.boot.internal.kafka;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.internal.redis.RedisModeProvider;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Provides Kafka mode, which has the store of Redis mode. */
final class KafkaModeProvider implements SyncModeProvider {

    private final SyncModeProvider redis = new RedisModeProvider();

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public Class<?> configuration() {
        return KafkaBackendConfiguration.class;
    }

    @Override
    public String describeStore(ApplicationContext context) {
        return redis.describeStore(context);
    }

    @Override
    public <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader) {
        return redis.read(environment, topic, reader);
    }

    @Override
    public boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        return redis.readsStoreOf(beans);
    }

    @Override
    public Set<String> usedSettings() {
        Set<String> settings = new TreeSet<>(redis.usedSettings());
        settings.add(name());
        return settings;
    }

    @Override
    public Map<String, List<String>> requiredLibraries() {
        Map<String, List<String>> libraries = new TreeMap<>(redis.requiredLibraries());
        libraries.put(
                "org.springframework.boot:spring-boot-starter-kafka",
                List.of(
                        "org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration",
                        "org.springframework.kafka.core.KafkaAdmin",
                        "org.apache.kafka.clients.admin.Admin"));
        return libraries;
    }
}
