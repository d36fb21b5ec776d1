package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import io.distsync.internal.codec.VersionTextModule;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** Configures the JSON codec. If the application has a mapper, its modules and serializers apply. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(JsonMapper.class)
public class JacksonCodecConfiguration {

    /** Lets a version survive JavaScript in the application's own JSON. */
    @Bean
    static VersionTextModule syncVersionTextModule() {
        return new VersionTextModule();
    }

    @Bean
    @ConditionalOnMissingBean(Codec.class)
    JacksonCodec syncCodec(ObjectProvider<JsonMapper> mappers, SyncProperties properties, ApplicationContext context) {
        boolean findsModules =
                context.getEnvironment().getProperty("spring.jackson.find-and-add-modules", Boolean.class, true);
        JacksonCodec codec = JacksonCodec.using(mappers.getIfUnique(
                () -> findsModules ? DefaultMapper.create(context.getClassLoader()) : new JsonMapper()));
        return properties.json().mapperSettings() ? codec.readingOmittedAsNull() : codec;
    }
}
