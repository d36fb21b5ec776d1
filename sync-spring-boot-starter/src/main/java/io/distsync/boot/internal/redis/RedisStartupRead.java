package io.distsync.boot.internal.redis;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.time.TimeSource;
import java.util.Map;
import java.util.function.Function;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Opens a backend before the application has beans. The settings pass through Spring Boot's own auto-configurations in a
 * small context. URLs, sentinels, clusters and SSL bundles therefore mean the same as in the application.
 */
final class RedisStartupRead {

    private RedisStartupRead() {}

    static <R> R read(ConfigurableEnvironment environment, Function<SyncBackend, R> reader) {
        SyncProperties properties = Binder.get(environment).bindOrCreate("sync", SyncProperties.class);
        try (AnnotationConfigApplicationContext context = new ContextWithoutLifecycle()) {
            context.setEnvironment(withLettuce(environment));
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
            context.getBeanFactory().registerSingleton("syncProperties", properties);
            context.register(
                    SslAutoConfiguration.class, DataRedisAutoConfiguration.class, RedisClientConfiguration.class);
            context.refresh();
            // In Kafka mode, the expiries of a sweep by this backend would bypass the outbox.
            try (SyncBackend backend = context.getBean(DerivedRedisClient.class)
                    .backend(properties, TimeSource.system())
                    .withoutSweeps()
                    .build()) {
                return reader.apply(backend);
            }
        }
    }

    /** Returns a copy that needs neither the application's own client, such as Jedis, nor one of its beans. */
    private static ConfigurableEnvironment withLettuce(ConfigurableEnvironment environment) {
        MutablePropertySources sources = new MutablePropertySources(environment.getPropertySources());
        sources.addFirst(new MapPropertySource(
                "lettuce", Map.of("spring.data.redis.client-type", "lettuce", FactoryChoice.PROPERTY, "")));
        ConfigurableEnvironment copy = new AbstractEnvironment(sources) {};
        copy.setConversionService(environment.getConversionService());
        return copy;
    }

    /**
     * Has no lifecycle processor. The first one in a JVM acts on {@code spring.context.exit} and
     * {@code spring.context.checkpoint}, which are meant for the application's own context.
     */
    private static final class ContextWithoutLifecycle extends AnnotationConfigApplicationContext {

        @Override
        protected void finishRefresh() {}
    }
}
