package io.distsync.boot.internal.cloud;

import io.distsync.boot.internal.ConditionalOnFlag;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;

/** Configures the reactive discovery client if Reactor is on the class path. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(Flux.class)
@ConditionalOnFlag(value = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
public class ReactiveDiscoveryConfiguration {

    @Bean
    @ConditionalOnMissingBean
    SyncReactiveDiscoveryClient syncReactiveDiscoveryClient(CloudInstances instances) {
        return new SyncReactiveDiscoveryClient(instances);
    }
}
