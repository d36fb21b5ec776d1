package io.distsync.boot.autoconfigure;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Configures the Redis client. Imported by the configurations of Redis mode and Kafka mode. */
@Configuration(proxyBeanMethods = false)
class RedisClientConfiguration {

    /** The default standalone configuration. Factories for other topologies also report this value. */
    private static final RedisStandaloneConfiguration UNSET = new RedisStandaloneConfiguration("localhost", 6379);

    /** The client is a separate bean, so that it is closed after the backend. */
    @Bean
    DerivedRedisClient syncRedisClient(
            SyncProperties properties,
            ObjectProvider<LettuceConnectionFactory> factories,
            ObjectProvider<DataRedisConnectionDetails> details,
            ObjectProvider<RedisStaticMasterReplicaConfiguration> masterReplica,
            ObjectProvider<SslBundles> sslBundles,
            Environment environment,
            ListableBeanFactory beans) {
        LettuceConnectionFactory factory = factories.getIfUnique();
        if (factory == null) {
            throw noSingleFactory(properties.mode(), beans);
        }
        if (isUnset(factory) && (hasMasterReplica(details) || masterReplica.getIfAvailable() != null)) {
            throw UnsuitableRedisConnectionException.masterReplica(properties.mode());
        }
        String bundle = environment.getProperty("spring.data.redis.ssl.bundle", "");
        SslBundles bundles = sslBundles.getIfUnique();
        if (bundles == null || !bundles.getBundleNames().contains(bundle)) {
            return DerivedRedisClient.of(factory);
        }
        return DerivedRedisClient.of(
                factory, options -> ReloadingSslOptions.following(() -> bundles.getBundle(bundle), options));
    }

    private static UnsuitableRedisConnectionException noSingleFactory(SyncMode mode, ListableBeanFactory beans) {
        List<String> lettuce = List.of(beans.getBeanNamesForType(LettuceConnectionFactory.class, true, false));
        if (!lettuce.isEmpty()) {
            return UnsuitableRedisConnectionException.ambiguous(mode, lettuce);
        }
        return UnsuitableRedisConnectionException.noLettuce(
                mode,
                Stream.of(beans.getBeanNamesForType(RedisConnectionFactory.class, true, false))
                        .map(name -> "'" + name + "' (" + simpleName(beans.getType(name)) + ")")
                        .toList());
    }

    private static String simpleName(@Nullable Class<?> type) {
        return type == null ? "unknown type" : type.getSimpleName();
    }

    private static boolean isUnset(LettuceConnectionFactory factory) {
        return !factory.isRedisSentinelAware()
                && !factory.isClusterAware()
                && factory.getSocketConfiguration() == null
                && factory.getStandaloneConfiguration().equals(UNSET);
    }

    private static boolean hasMasterReplica(ObjectProvider<DataRedisConnectionDetails> details) {
        DataRedisConnectionDetails known = details.getIfUnique();
        return known != null && known.getMasterReplica() != null;
    }
}
