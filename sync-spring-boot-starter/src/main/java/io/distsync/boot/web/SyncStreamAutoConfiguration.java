package io.distsync.boot.web;

import io.distsync.time.Scheduler;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.security.authentication.event.LogoutSuccessEvent;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.json.JsonMapper;

/** Auto-configuration that lets controllers return a {@link SyncStream}. It adds no endpoint. */
@AutoConfiguration
@ConditionalOnWebApplication
@EnableConfigurationProperties(SyncStreamProperties.class)
public final class SyncStreamAutoConfiguration {

    /** Depends on no other bean, because a server creates the filters early and hides the cause of their failures. */
    @Bean
    Logins syncLogins() {
        return new Logins();
    }

    @Bean
    OpenStreams syncStreams(SyncStreamProperties properties) {
        return new OpenStreams(properties.keepAlive(), properties.maxAge(), Scheduler.threaded("distsync-streams"));
    }

    private static Supplier<JsonMapper> mapper(ObjectProvider<JsonMapper> mappers) {
        return SingletonSupplier.of(() -> mappers.getIfAvailable(JsonMapper::shared));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetersConfiguration {

        @Bean
        MeterBinder syncStreamMeters(OpenStreams streams) {
            return registry ->
                    StreamMeter.OPEN.gauge(streams, OpenStreams::size).register(registry);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(WebMvcConfigurer.class)
    static class ServletConfiguration {

        @Bean
        ServletStreams syncServletStreams(OpenStreams streams, ObjectProvider<JsonMapper> mappers) {
            return new ServletStreams(streams, mapper(mappers));
        }

        @Bean
        static ServletStreamsInstaller syncServletStreamsInstaller(ObjectProvider<ServletStreams> streams) {
            return new ServletStreamsInstaller(streams);
        }

        @Bean
        ServletLogouts syncServletLogouts(Logins logins) {
            return new ServletLogouts(logins);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LogoutSuccessEvent.class)
    static class SecurityConfiguration {

        @Bean
        ApplicationListener<LogoutSuccessEvent> syncUserLogouts(Logins logins) {
            return event -> logins.ofUser(event.getAuthentication().getName()).end();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class ReactiveConfiguration {

        @Bean
        ReactiveLogouts syncReactiveLogouts(Logins logins) {
            return new ReactiveLogouts(logins);
        }

        /** A {@code CodecCustomizer} would also reach clients, and would miss an application with {@code @EnableWebFlux}. */
        @Bean
        static BeanPostProcessor syncReactiveStreams(
                ObjectProvider<OpenStreams> streams, ObjectProvider<JsonMapper> mappers) {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    if (bean instanceof ServerCodecConfigurer codecs) {
                        codecs.customCodecs()
                                .register(new ReactiveStreams(
                                        streams.getObject(),
                                        SingletonSupplier.of(codecs::getWriters),
                                        mapper(mappers)));
                    }
                    return bean;
                }
            };
        }
    }
}
