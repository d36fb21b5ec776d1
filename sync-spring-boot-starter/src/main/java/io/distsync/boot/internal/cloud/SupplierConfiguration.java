package io.distsync.boot.internal.cloud;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration.BlockingSupportConfiguration;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration.ReactiveSupportConfiguration;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Puts the registry in front of the default instance supplier in each per-service context of Spring Cloud LoadBalancer. This class is public because
 * AOT-generated code in a Spring Cloud package refers to it. It has no {@code @Configuration} annotation because it
 * does not belong in the application context.
 */
public final class SupplierConfiguration {

    /** A post-processor leaves the choice of the supplier to Spring Cloud, the application and other libraries. */
    @Bean
    @Conditional(NeedsInstancesOnly.class)
    static BeanPostProcessor syncInstanceListSupplierInstaller(ConfigurableApplicationContext context) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                Class<?> origin = bean instanceof ServiceInstanceListSupplier ? originOf(name, context) : null;
                boolean isReactive = origin == ReactiveSupportConfiguration.class;
                return isReactive || origin == BlockingSupportConfiguration.class
                        ? SyncInstanceListSupplier.before((ServiceInstanceListSupplier) bean, isReactive, context)
                        : bean;
            }
        };
    }

    private static @Nullable Class<?> originOf(String bean, ConfigurableApplicationContext context) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        Method factory = beans.containsBeanDefinition(bean)
                        && beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        return factory == null ? null : factory.getDeclaringClass();
    }

    /**
     * This bean is a fallback, because the condition misses an application supplier that is registered later. Spring
     * Cloud registers default configurations in hash order.
     */
    @Bean
    @Fallback
    @ConditionalOnMissingBean
    @Conditional({NeedsInstancesOnly.class, NoDefaultSupplier.class})
    ServiceInstanceListSupplier syncInstanceListSupplier(ConfigurableApplicationContext context) {
        return SyncInstanceListSupplier.before(SyncInstanceListSupplier.ofBlockingClient(context), false, context);
    }

    /**
     * Matches the load balancer configurations that need only an instance list. Spring Cloud builds the other
     * configurations on top of the discovery client.
     */
    static final class NeedsInstancesOnly implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            return LoadBalancerEnvironmentPropertyUtils.equalToOrMissingForClientOrDefault(
                            environment, "configurations", "default")
                    || Stream.of(SyncInstanceListSupplier.ZONE_PREFERENCE, SyncInstanceListSupplier.WEIGHTED)
                            .anyMatch(each -> SyncInstanceListSupplier.isConfigured(environment, each));
        }
    }

    static final class NoDefaultSupplier extends NoneNestedConditions {

        NoDefaultSupplier() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBlockingDiscoveryEnabled
        interface Blocking {}

        @ConditionalOnReactiveDiscoveryEnabled
        interface Reactive {}
    }
}
