package io.distsync.boot.autoconfigure.cloud;

import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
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
 * Defines the instance supplier in each per-service context of Spring Cloud LoadBalancer. This class is public because
 * AOT-generated code in a Spring Cloud package refers to it. It has no {@code @Configuration} annotation because it
 * does not belong in the application context.
 */
public final class SupplierConfiguration {

    private static final String ZONE_PREFERENCE = "zone-preference";
    private static final String WEIGHTED = "weighted";

    /**
     * This bean is a fallback, because the condition misses an application supplier that is registered later. Spring
     * Cloud registers default configurations in hash order.
     */
    @Bean
    @Fallback
    @ConditionalOnMissingBean
    @Conditional(NeedsInstancesOnly.class)
    ServiceInstanceListSupplier syncInstanceListSupplier(
            CloudInstances instances, ConfigurableApplicationContext context) {
        ServiceInstanceListSupplier fallback = ServiceInstanceListSupplier.builder()
                .withBlockingDiscoveryClient()
                .build(context);
        ServiceInstanceListSupplierBuilder builder =
                ServiceInstanceListSupplier.builder().withBase(new SyncInstanceListSupplier(instances, fallback));
        if (isConfigured(context.getEnvironment(), ZONE_PREFERENCE)) {
            builder.withZonePreference();
        } else if (isConfigured(context.getEnvironment(), WEIGHTED)) {
            builder.withWeighted();
        }
        return builder.build(context);
    }

    private static boolean isConfigured(Environment environment, String configuration) {
        return LoadBalancerEnvironmentPropertyUtils.equalToForClientOrDefault(
                environment, "configurations", configuration);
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
                    || Stream.of(ZONE_PREFERENCE, WEIGHTED).anyMatch(each -> isConfigured(environment, each));
        }
    }
}
