package io.distsync.boot.autoconfigure.config;

import java.util.Optional;
import java.util.function.Predicate;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.function.SingletonSupplier;

/** Adds the filter for write requests to the web server that serves the {@link SyncConfigEndpoint}. */
@ManagementContextConfiguration(proxyBeanMethods = false)
class ChangeRequestConfiguration {

    /** Matches the paths of write requests. The endpoints are resolved late, because filters precede ordinary beans. */
    private static Predicate<String> writePaths(ObjectProvider<PathMappedEndpoints> endpoints) {
        SingletonSupplier<Optional<String>> prefix = SingletonSupplier.of(
                () -> Optional.ofNullable(endpoints.getIfAvailable()).flatMap(ChangeRequestConfiguration::writePrefix));
        return path -> prefix.obtain().filter(path::startsWith).isPresent();
    }

    private static Optional<String> writePrefix(PathMappedEndpoints endpoints) {
        EndpointId id = EndpointId.of(SyncConfigEndpoint.ID);
        boolean isWritable = endpoints.getEndpoint(id) instanceof ExposableWebEndpoint endpoint
                && endpoint.getOperations().stream().anyMatch(operation -> operation.getType() == OperationType.WRITE);
        return isWritable ? Optional.of(endpoints.getPath(id) + "/") : Optional.empty();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnBean(name = ImportListener.BEAN_NAME)
    static class ServletConfiguration {

        @Bean
        ServletChangeFilter syncConfigChangeFilter(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ServletChangeFilter(writePaths(endpoints));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnBean(name = ImportListener.BEAN_NAME)
    static class ReactiveConfiguration {

        @Bean
        ReactiveChangeFilter syncConfigChangeFilter(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ReactiveChangeFilter(writePaths(endpoints));
        }
    }
}
