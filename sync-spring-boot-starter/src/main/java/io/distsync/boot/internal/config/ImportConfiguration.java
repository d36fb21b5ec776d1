package io.distsync.boot.internal.config;

import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.internal.EndpointWritesConfiguration;
import io.distsync.boot.internal.config.binding.BeanOrigins;
import io.distsync.boot.internal.config.endpoint.ChangeHints;
import io.distsync.boot.internal.config.endpoint.ConfigSection;
import io.distsync.boot.internal.config.endpoint.DocumentDescriber;
import io.distsync.boot.internal.config.endpoint.SyncConfigEndpoint;
import io.distsync.boot.internal.config.endpoint.SyncConfigEndpointProperties;
import io.distsync.boot.internal.config.importing.CacheFile;
import io.distsync.boot.internal.config.importing.ConfigImport;
import io.distsync.boot.internal.config.importing.ImportListener;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.boot.internal.config.importing.SyncConfigProperties;
import io.distsync.boot.internal.config.validation.AnnotatedBeans;
import io.distsync.boot.internal.config.validation.BindingPolicy;
import io.distsync.boot.internal.endpoint.UnknownFieldsAdvisor;
import io.distsync.config.SyncConfig;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Keeps the imported documents current, and makes them available to operators. */
@Configuration(proxyBeanMethods = false)
@Conditional(ImportConfiguration.OnImport.class)
@EnableConfigurationProperties(SyncConfigProperties.class)
@RegisterReflectionForBinding(CacheFile.Content.class)
public class ImportConfiguration {

    @Bean
    static BeanOrigins syncConfigBeanOrigins(ConfigurableApplicationContext context, ConfigImport imported) {
        return new BeanOrigins(context.getBeanFactory(), imported.sources());
    }

    @Bean
    static AnnotatedBeans syncConfigAnnotatedBeans(ConfigurableApplicationContext context, ConfigImport imported) {
        AnnotatedBeans annotated = new AnnotatedBeans(context.getBeanFactory(), imported.sources());
        context.addApplicationListener(GenericApplicationListener.forEventType(ContextRefreshedEvent.class, event -> {
            if (context.equals(event.getApplicationContext())) {
                annotated.markStarted();
            }
        }));
        return annotated;
    }

    @Bean
    static StartupValidator syncConfigStartupValidator(
            ConfigurableApplicationContext context,
            ConfigImport imported,
            BeanOrigins origins,
            AnnotatedBeans annotated) {
        return new StartupValidator(context, imported, origins, annotated);
    }

    @Bean
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    SyncConfig syncConfig(
            ActiveService active,
            ConfigImport imported,
            StartupValidator validator,
            SyncConfigProperties properties,
            TimeSource time) {
        return SyncConfig.builder(active.service(), imported.application())
                .policy(BindingPolicy.of(properties.prefixes(), imported.sources(), validator.binder()))
                .time(time)
                .build();
    }

    @Bean
    @Lazy(false)
    LiveEnvironment syncLiveEnvironment(ActiveService active, ConfigImport imported, StartupValidator validator) {
        return new LiveEnvironment(active.service(), imported, validator.binder());
    }

    @Bean
    ConfigSection syncConfigSection(ConfigImport imported, LiveEnvironment live) {
        return new ConfigSection(
                imported.application(), live, imported.cacheFile().orElse(null));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.context.environment.EnvironmentChangeEvent")
    static class CloudConfiguration {

        @Bean(destroyMethod = "close")
        CloudRefresh syncConfigCloudRefresh(
                LiveEnvironment live, ApplicationContext context, SyncConfigProperties properties) {
            return new CloudRefresh(live, context, properties);
        }

        @Bean
        CloudRefreshRebinder syncConfigCloudRebinder(LiveEnvironment live, ApplicationContext context) {
            return new CloudRefreshRebinder(live, context);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class MeterConfiguration {

        /** A meter binder would form a cycle, because the service depends on the registry. */
        @Bean
        SmartInitializingSingleton syncConfigMeters(LiveEnvironment live, ObjectProvider<MeterRegistry> registries) {
            return () -> registries.ifUnique(registry -> ConfigMeter.register(live, registry));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({WebEndpoint.class, ConditionalOnAvailableEndpoint.class})
    @EnableConfigurationProperties(SyncConfigEndpointProperties.class)
    @Import(EndpointWritesConfiguration.class)
    static class EndpointConfiguration {

        @Bean
        @ConditionalOnAvailableEndpoint
        SyncConfigEndpoint syncConfigEndpoint(
                SyncConfig config,
                ConfigSection section,
                ConfigImport imported,
                StartupValidator validator,
                SyncConfigEndpointProperties properties,
                ObjectProvider<SanitizingFunction> sanitizers,
                LiveEnvironment live,
                SyncConfigProperties settings,
                BeanFactory beans) {
            boolean rebindsBeans = settings.publishEvent() && beans.containsBean("configurationPropertiesRebinder");
            return new SyncConfigEndpoint(
                    config,
                    section,
                    new DocumentDescriber(properties, sanitizers.orderedStream()),
                    new ChangeHints(
                            BindingPolicy.of(List.of(), imported.sources(), validator.binder()), live, rebindsBeans));
        }

        @Bean
        UnknownFieldsAdvisor syncConfigUnknownFieldsAdvisor() {
            return new UnknownFieldsAdvisor(SyncConfigEndpoint.ID, SyncConfigEndpoint::badRequest);
        }
    }

    /** Applies earlier than {@code @ConditionalOnBean}, so an application without the import parses no nested class. */
    static final class OnImport implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return context.getBeanFactory() != null
                    && context.getBeanFactory().containsSingleton(ImportListener.BEAN_NAME);
        }
    }
}
