package io.distsync.boot.autoconfigure.cloud;

import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.boot.internal.ConditionalOnFlag;
import io.distsync.boot.internal.cloud.CloudInstances;
import io.distsync.boot.internal.cloud.CloudRegistrationConfiguration;
import io.distsync.boot.internal.cloud.LoadBalancerConfiguration;
import io.distsync.boot.internal.cloud.ReactiveDiscoveryConfiguration;
import io.distsync.boot.internal.cloud.SyncDiscoveryClient;
import io.distsync.boot.internal.registry.HostAddress;
import io.distsync.registry.SyncRegistry;
import io.distsync.time.TimeSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Auto-configuration that exposes the registry through the interfaces of Spring Cloud Commons. */
@AutoConfiguration(
        after = {SyncAutoConfiguration.class, SyncRegistrationAutoConfiguration.class},
        afterName = "org.springframework.cloud.commons.util.UtilAutoConfiguration",
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration",
            "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration"
        })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean({SyncRegistry.class, SyncProperties.class})
@ConditionalOnDiscoveryEnabled
@ConditionalOnFlag(value = "sync.registry.discovery.enabled", matchIfMissing = true)
@Import({ReactiveDiscoveryConfiguration.class, CloudRegistrationConfiguration.class, LoadBalancerConfiguration.class})
public final class SyncDiscoveryAutoConfiguration {

    @Bean
    CloudInstances syncCloudInstances(
            SyncRegistry registry, ObjectProvider<ActiveService> active, ObjectProvider<TimeSource> time) {
        return new CloudInstances(
                registry,
                time.getIfUnique(TimeSource::system),
                () -> active.stream()
                        .allMatch(each -> each.service().status().backend().unreachableSince() == null));
    }

    @Bean
    @ConditionalOnMissingBean
    SyncDiscoveryClient syncDiscoveryClient(CloudInstances instances) {
        return new SyncDiscoveryClient(instances);
    }

    /** Selects the host address according to {@code spring.cloud.inetutils}. */
    @Bean
    @ConditionalOnBean(InetUtils.class)
    @ConditionalOnMissingBean
    HostAddress syncHostAddress(InetUtils utils) {
        return () -> utils.findFirstNonLoopbackHostInfo().getIpAddress();
    }
}
