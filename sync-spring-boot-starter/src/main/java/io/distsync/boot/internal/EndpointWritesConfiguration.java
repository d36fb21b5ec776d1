package io.distsync.boot.internal;

import java.util.Set;
import org.springframework.boot.actuate.endpoint.Operation;
import org.springframework.boot.actuate.endpoint.OperationFilter;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.jmx.JmxOperation;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Hides the writes of an endpoint without its own {@code access} property, so that the default of all endpoints opens none. */
@Configuration(proxyBeanMethods = false)
public final class EndpointWritesConfiguration {

    /** The writes of all other endpoints are beans that exist only with that property. */
    public static final Set<String> ENDPOINTS = Set.of("syncconfig", "syncprojections", "syncraft");

    @Bean
    OperationFilter<WebOperation> syncWebWritesFilter(Environment environment) {
        return filter(environment);
    }

    @Bean
    OperationFilter<JmxOperation> syncJmxWritesFilter(Environment environment) {
        return filter(environment);
    }

    private static <O extends Operation> OperationFilter<O> filter(Environment environment) {
        return (operation, id, defaultAccess) -> operation.getType() == OperationType.READ
                || !ENDPOINTS.contains(id.toString())
                || environment.containsProperty("management.endpoint." + id + ".access");
    }
}
