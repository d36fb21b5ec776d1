package io.distsync.boot.internal.redis;

import io.distsync.backend.CacheStore;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** The client of a Redis that holds only caches, if the application has one. */
public final class SeparateCacheStore implements AutoCloseable {

    private static final String URL_PROPERTY = "sync.cache.redis.url";
    private static final String FACTORY_PROPERTY = "sync.cache.redis.connection-factory";

    /** Replaces the URL in messages, because it may contain a password. */
    private static final String HIDDEN = "******";

    private static final List<String> REQUIRED_CLASSES =
            List.of("io.lettuce.core.RedisClient", "org.springframework.data.redis.connection.RedisConnectionFactory");

    private final @Nullable DerivedRedisClient client;

    /** Creates the client without connecting. At most one of the URL and the bean name may have text. */
    public SeparateCacheStore(
            @Nullable String url,
            @Nullable String factoryName,
            boolean sharded,
            boolean allowUndetectedFailovers,
            ConfigurableBeanFactory beans) {
        if (factoryName != null && !factoryName.isBlank()) {
            if (StringUtils.hasText(url)) {
                throw new InvalidSyncPropertyException(
                        URL_PROPERTY, HIDDEN, "must be empty if " + FACTORY_PROPERTY + " is set");
            }
            client = ofFactory(factoryName, beans).withProxy(sharded, allowUndetectedFailovers);
        } else {
            client = url == null || url.isBlank()
                    ? null
                    : ofUrl(url, beans).withProxy(sharded, allowUndetectedFailovers);
        }
    }

    /** Returns a new store, which the caller must close, or nothing if the caches use the backend of the service. */
    public Optional<CacheStore> open(SyncProperties properties, TimeSource time) {
        return client == null ? Optional.empty() : Optional.of(client.cacheStore(properties, time));
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }

    private static DerivedRedisClient ofFactory(String name, ConfigurableBeanFactory beans) {
        requireLibraries(FACTORY_PROPERTY, name, beans);
        return DerivedRedisClient.ofBean(FACTORY_PROPERTY, name, beans);
    }

    private static DerivedRedisClient ofUrl(String url, ConfigurableBeanFactory beans) {
        requireLibraries(URL_PROPERTY, HIDDEN, beans);
        try {
            return DerivedRedisClient.ofUrl(url.strip());
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new InvalidSyncPropertyException(URL_PROPERTY, HIDDEN, "must be a URL such as redis://host:6379");
        }
    }

    private static void requireLibraries(String property, String value, ConfigurableBeanFactory beans) {
        if (!REQUIRED_CLASSES.stream().allMatch(name -> ClassUtils.isPresent(name, beans.getBeanClassLoader()))) {
            throw new InvalidSyncPropertyException(
                    property, value, "must be empty without spring-boot-starter-data-redis");
        }
    }
}
