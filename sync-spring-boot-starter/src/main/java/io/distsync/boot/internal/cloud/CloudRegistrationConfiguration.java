package io.distsync.boot.internal.cloud;

import io.distsync.boot.SyncOwnRegistration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Exposes the application's registration, if enabled, through Spring Cloud's interfaces. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(SyncOwnRegistration.class)
@ConditionalOnMissingBean({ServiceRegistry.class, AutoServiceRegistration.class})
public class CloudRegistrationConfiguration {

    @Bean
    CloudRegistration syncCloudRegistration(SyncOwnRegistration own) {
        return new CloudRegistration(own);
    }

    @Bean
    SyncServiceRegistry syncServiceRegistry(SyncOwnRegistration own) {
        return new SyncServiceRegistry(own);
    }

    @Bean
    CloudAutoRegistration syncAutoServiceRegistration(
            CloudRegistration registration,
            ObjectProvider<RegistrationLifecycle<?>> lifecycles,
            ApplicationEventPublisher events) {
        return new CloudAutoRegistration(registration, lifecycles, events);
    }
}
