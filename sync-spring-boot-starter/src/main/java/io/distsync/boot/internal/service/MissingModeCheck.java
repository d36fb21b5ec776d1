package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Fails the start without {@code sync.mode} if the application may have several instances, which local mode would isolate. */
final class MissingModeCheck {

    private static final List<String> REDIS_ADDRESSES = List.of(
            "spring.data.redis.url",
            "spring.data.redis.host",
            "spring.data.redis.port",
            "spring.data.redis.cluster.nodes",
            "spring.data.redis.sentinel.nodes",
            "spring.data.redis.masterreplica.nodes",
            "sync.cache.redis.url",
            "sync.cache.redis.connection-factory");

    /** Code or a service connection can hold the address too. Generated definitions do not tell such a bean from the default. */
    private static final List<String> REDIS_BEANS = List.of(
            "org.springframework.data.redis.connection.RedisConnectionFactory",
            "org.springframework.data.redis.connection.RedisConfiguration",
            "org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails");

    private MissingModeCheck() {}

    /** @param settings the names of the settings that only another mode would use */
    static void run(ConfigurableApplicationContext context, List<String> settings) {
        Environment environment = context.getEnvironment();
        ClassLoader classes = context.getClassLoader();
        List<String> signs = new ArrayList<>();
        Stream.concat(settings.stream(), REDIS_ADDRESSES.stream().filter(name -> isSet(name, environment)))
                .forEach(name -> signs.add(name + " is set"));
        REDIS_BEANS.stream()
                .filter(type -> !AotDetector.useGeneratedArtifacts() && ClassUtils.isPresent(type, classes))
                .flatMap(type ->
                        Stream.of(context.getBeanNamesForType(ClassUtils.resolveClassName(type, classes), true, false)))
                .filter(bean -> !isAutoConfigured(bean, context.getBeanFactory()))
                .forEach(bean -> signs.add("the bean '" + bean + "' configures Redis"));
        if (ClassUtils.isPresent("io.distsync.backend.jdbc.JdbcSyncBackend", classes)) {
            signs.add("sync-jdbc is on the class path");
        }
        if (ClassUtils.isPresent("io.distsync.backend.raft.RaftSyncBackend", classes)) {
            signs.add("sync-raft is on the class path");
        }
        CloudPlatform platform = CloudPlatform.getActive(environment);
        if (platform != null && platform != CloudPlatform.NONE) {
            signs.add("the application runs on " + platform);
        }
        if (!signs.isEmpty()) {
            throw new SyncConfigurationException(
                    "sync.mode is not set, although " + String.join(", and ", signs)
                            + ". Each instance would have its own state and locks.",
                    "Set sync.mode to redis, kafka, jdbc or raft to share them. Set it to local if only one instance runs, and its"
                            + " data may end with it.");
        }
    }

    private static boolean isSet(String property, Environment environment) {
        return Binder.get(environment).bind(property, String[].class).orElse(new String[0]).length > 0;
    }

    private static boolean isAutoConfigured(String bean, ConfigurableListableBeanFactory beans) {
        String factory = beans.containsBeanDefinition(bean)
                ? beans.getBeanDefinition(bean).getFactoryBeanName()
                : null;
        return factory != null && factory.startsWith("org.springframework.boot.data.");
    }
}
