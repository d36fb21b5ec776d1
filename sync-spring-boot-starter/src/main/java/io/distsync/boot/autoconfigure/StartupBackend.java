package io.distsync.boot.autoconfigure;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.TimeSource;
import java.util.function.Function;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Opens a short-lived backend for reading before the application has beans. This class is internal to the starter.
 *
 * <p>The Redis settings pass through Spring Boot's own auto-configurations in a small context. URLs, sentinels, clusters
 * and SSL bundles therefore mean the same as in the application.
 */
public final class StartupBackend {

    private StartupBackend() {}

    /** Passes a backend for the configured mode to the reader, and closes it afterwards. */
    public static <R> R read(ConfigurableEnvironment environment, Function<SyncBackend, R> reader) {
        SyncMode mode = SyncMode.configured(environment);
        // The auto-configuration reports a missing client library, unless the application has its own backend.
        boolean hasClient = mode.clientClasses().stream()
                .allMatch(name -> ClassUtils.isPresent(name, StartupBackend.class.getClassLoader()));
        return switch (hasClient ? mode : SyncMode.LOCAL) {
            case REDIS, KAFKA -> Redis.read(environment, reader);
            default -> readAndClose(LocalSyncBackend.create(), reader);
        };
    }

    private static <R> R readAndClose(SyncBackend backend, Function<SyncBackend, R> reader) {
        try (backend) {
            return reader.apply(backend);
        }
    }

    /** Isolates the classes of the optional Redis client. */
    private static final class Redis {

        static <R> R read(ConfigurableEnvironment environment, Function<SyncBackend, R> reader) {
            SyncProperties properties = Binder.get(environment).bindOrCreate("sync", SyncProperties.class);
            try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
                context.setEnvironment(environment);
                context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
                context.getBeanFactory().registerSingleton("syncProperties", properties);
                context.register(
                        SslAutoConfiguration.class, DataRedisAutoConfiguration.class, RedisClientConfiguration.class);
                context.refresh();
                // In Kafka mode, the expiries of a sweep by this backend would bypass the outbox.
                return readAndClose(
                        context.getBean(DerivedRedisClient.class)
                                .backend(properties, TimeSource.system())
                                .withoutSweeps()
                                .build(),
                        reader);
            }
        }
    }
}
