package io.distsync.boot.internal.redis;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Finds the connection factory that a property names, and reads the settings that a factory has no getter for. */
final class FactoryChoice {

    static final String PROPERTY = "sync.redis.connection-factory";

    private static final Logger log = LoggerFactory.getLogger(FactoryChoice.class);

    private FactoryChoice() {}

    /** Returns the bean name of the store's factory, which is empty if the user has not chosen. */
    static String nameIn(Environment environment) {
        return environment.getProperty(PROPERTY, "").strip();
    }

    static LettuceConnectionFactory find(String property, String name, BeanFactory beans) {
        try {
            return beans.getBean(name, LettuceConnectionFactory.class);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            throw new InvalidSyncPropertyException(property, name, "must name a LettuceConnectionFactory bean");
        }
    }

    /** No getter tells a factory with a static master from one for localhost. */
    static boolean hasStaticMaster(LettuceConnectionFactory factory) {
        return configurationOf(factory) instanceof RedisConfiguration.StaticMasterReplicaConfiguration;
    }

    /** No getter returns the user of a factory that was created from a plain {@link RedisConfiguration}. */
    static @Nullable String usernameOf(LettuceConnectionFactory factory) {
        return RedisConfiguration.getUsernameOrElse(
                configurationOf(factory), factory.getStandaloneConfiguration()::getUsername);
    }

    private static @Nullable RedisConfiguration configurationOf(LettuceConnectionFactory factory) {
        try {
            Object target = factory instanceof Advised proxy
                    ? Objects.requireNonNull(proxy.getTargetSource().getTarget())
                    : factory;
            return (RedisConfiguration) new DirectFieldAccessor(target).getPropertyValue("configuration");
        } catch (Exception e) {
            log.debug("Cannot inspect the connection factory", e);
            return null;
        }
    }
}
