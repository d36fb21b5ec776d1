package io.distsync.boot.internal.redis;

import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.autoconfigure.SyncProperties;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.data.redis.autoconfigure.DataRedisProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.StringUtils;

/** Configures the Redis client. Imported by the configurations of Redis mode and Kafka mode. */
@RegisterReflection(classes = LettuceConnectionFactory.class, memberCategories = MemberCategory.ACCESS_DECLARED_FIELDS)
public class RedisClientConfiguration {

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
            ConfigurableListableBeanFactory beans) {
        String mode =
                SyncModeProvider.of(environment, beans.getBeanClassLoader()).name();
        String chosen = FactoryChoice.nameIn(environment);
        LettuceConnectionFactory factory =
                chosen.isEmpty() ? factories.getIfUnique() : FactoryChoice.find(FactoryChoice.PROPERTY, chosen, beans);
        if (factory == null) {
            factory = fromProperties(mode, details, environment, beans);
        }
        if (FactoryChoice.hasStaticMaster(factory)
                || (chosen.isEmpty()
                        && isUnset(factory)
                        && (hasMasterReplica(details) || masterReplica.getIfAvailable() != null))) {
            throw RedisConnectionFailures.masterReplica(mode);
        }
        String bundle = environment.getProperty("spring.data.redis.ssl.bundle", "");
        SslBundles bundles = sslBundles.getIfUnique();
        DerivedRedisClient client = bundles == null || !bundles.getBundleNames().contains(bundle)
                ? DerivedRedisClient.of(factory)
                : DerivedRedisClient.of(
                        factory, options -> ReloadingSslOptions.following(() -> bundles.getBundle(bundle), options));
        return client.withProxy(properties.redis().sharded(), properties.redis().allowUndetectedFailovers());
    }

    @Bean
    PrimaryFactoryCheck syncPrimaryFactoryCheck(
            ApplicationContext context, DerivedRedisClient client, SyncProperties properties) {
        return new PrimaryFactoryCheck(context, client, properties.redis());
    }

    /** Returns whether the connection follows from the properties alone, without any bean of the application. */
    static boolean isAutoConfigured(ConfigurableListableBeanFactory beans) {
        return Stream.of(RedisConnectionFactory.class, RedisConfiguration.class, DataRedisConnectionDetails.class)
                .allMatch(type -> isAutoConfigured(beans, type));
    }

    /** Returns whether every bean of the type comes from an auto-configuration of Spring Boot. */
    private static boolean isAutoConfigured(ConfigurableListableBeanFactory beans, Class<?> type) {
        return Stream.of(beans.getBeanNamesForType(type, true, false))
                .map(name -> beans.containsBeanDefinition(name)
                        ? beans.getBeanDefinition(name).getFactoryBeanName()
                        : null)
                .map(factory -> factory == null ? null : beans.getType(factory, false))
                .allMatch(declaring ->
                        declaring != null && declaring.getName().startsWith("org.springframework.boot.data."));
    }

    /** Returns the settings for an application that uses another client, such as Jedis or Redisson. */
    private static LettuceConnectionFactory fromProperties(
            String mode,
            ObjectProvider<DataRedisConnectionDetails> details,
            Environment environment,
            ConfigurableListableBeanFactory beans) {
        List<String> lettuce = namesOf(LettuceConnectionFactory.class, beans);
        if (!lettuce.isEmpty()) {
            throw RedisConnectionFailures.ambiguous(mode, lettuce);
        }
        DataRedisConnectionDetails known = details.getIfUnique();
        if (known == null) {
            throw RedisConnectionFailures.noLettuce(mode);
        }
        if (known.getMasterReplica() != null) {
            throw RedisConnectionFailures.masterReplica(mode);
        }
        // Without an address, the details mean localhost, whereas a factory from code or from a file may lead
        // elsewhere.
        boolean lacksAddress =
                isAutoConfigured(beans, DataRedisConnectionDetails.class) && !hasAddress(environment, known);
        if (lacksAddress && !isAutoConfigured(beans)) {
            throw RedisConnectionFailures.noAddress(mode, namesOf(RedisConnectionFactory.class, beans));
        }
        LettuceConnectionFactory factory = new LettuceSettings(
                        known, beans.getBeanProvider(DataRedisProperties.class).getIfUnique(DataRedisProperties::new))
                .toFactory();
        if (lacksAddress && inheritsOwnFactory(beans) && factory.getHostName().equals(UNSET.getHostName())) {
            throw RedisConnectionFailures.noAddress(mode, namesOf(RedisConnectionFactory.class, beans));
        }
        return factory;
    }

    private static boolean inheritsOwnFactory(ConfigurableListableBeanFactory beans) {
        return beans.getParentBeanFactory() instanceof ConfigurableListableBeanFactory parent
                && (!isAutoConfigured(parent, RedisConnectionFactory.class) || inheritsOwnFactory(parent));
    }

    private static boolean hasAddress(Environment environment, DataRedisConnectionDetails details) {
        return details.getSentinel() != null
                || details.getCluster() != null
                || StringUtils.hasText(environment.getProperty("spring.data.redis.url"))
                || StringUtils.hasText(environment.getProperty("spring.data.redis.host"));
    }

    private static List<String> namesOf(Class<?> type, ConfigurableListableBeanFactory beans) {
        return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false));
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
