package io.distsync.boot.internal.config.endpoint;

import io.distsync.boot.internal.config.importing.ImportListener;
import io.distsync.boot.internal.endpoint.ChangeRequests;
import io.distsync.boot.internal.endpoint.ReactiveChangeFilter;
import io.distsync.boot.internal.endpoint.ServletChangeFilter;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the filter for write requests to the web server that serves the {@link SyncConfigEndpoint}. */
@ManagementContextConfiguration(proxyBeanMethods = false)
class ChangeRequestConfiguration {

    private static ChangeRequests requests(ObjectProvider<PathMappedEndpoints> endpoints) {
        return ChangeRequests.of(endpoints, SyncConfigEndpoint.ID, ChangeFields::toText);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnBean(name = ImportListener.BEAN_NAME)
    static class ServletConfiguration {

        @Bean
        ServletChangeFilter syncConfigChangeFilter(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ServletChangeFilter(requests(endpoints));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnBean(name = ImportListener.BEAN_NAME)
    static class ReactiveConfiguration {

        @Bean
        ReactiveChangeFilter syncConfigChangeFilter(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ReactiveChangeFilter(requests(endpoints));
        }
    }
}
