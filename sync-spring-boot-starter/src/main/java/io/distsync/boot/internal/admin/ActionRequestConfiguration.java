package io.distsync.boot.internal.admin;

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

/** Adds the filter for write requests to the web server that serves the {@link SyncAdminEndpoint}. */
@ManagementContextConfiguration(proxyBeanMethods = false)
class ActionRequestConfiguration {

    private static ChangeRequests requests(ObjectProvider<PathMappedEndpoints> endpoints) {
        return ChangeRequests.of(endpoints, SyncAdminEndpoint.ID, ActionFields::toText);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnBean(name = "syncAdminEndpointActions")
    static class ServletConfiguration {

        @Bean
        ServletChangeFilter syncAdminActionFilter(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ServletChangeFilter(requests(endpoints));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnBean(name = "syncAdminEndpointActions")
    static class ReactiveConfiguration {

        @Bean
        ReactiveChangeFilter syncAdminActionFilter(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ReactiveChangeFilter(requests(endpoints));
        }
    }
}
