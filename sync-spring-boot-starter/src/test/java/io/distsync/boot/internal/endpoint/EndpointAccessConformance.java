package io.distsync.boot.internal.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.jmx.JmxEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.ExposableEndpoint;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.jmx.JmxAutoConfiguration;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

/** Tests which settings open the writes of an endpoint. */
abstract class EndpointAccessConformance {

    private final String id;
    private final int technologies;

    /** @param technologies two if the endpoint is exposed over JMX as well as over HTTP */
    EndpointAccessConformance(String id, int technologies) {
        this.id = id;
        this.technologies = technologies;
    }

    abstract WebApplicationContextRunner withEndpoint(WebApplicationContextRunner application);

    @ParameterizedTest
    @CsvSource({
        "endpoints.enabled-by-default=true, false",
        "endpoints.access.default=unrestricted, false",
        "endpoints.access.default=read-only, false",
        "endpoint.ID.enabled=true, false",
        "endpoint.ID.access=unrestricted, true",
        "endpoints.enabled-by-default=true endpoint.ID.access=unrestricted, true",
        "endpoints.enabled-by-default=true endpoint.ID.access=read-only, false",
        "endpoint.ID.access=unrestricted endpoints.access.max-permitted=read-only, false"
    })
    void onlyTheAccessOfTheEndpointOpensItsWrites(String settings, boolean isOpen) {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        EndpointAutoConfiguration.class,
                        WebEndpointAutoConfiguration.class,
                        JmxAutoConfiguration.class,
                        JmxEndpointAutoConfiguration.class,
                        SyncAutoConfiguration.class))
                .withInitializer(
                        context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
                .withBean(SyncService.class, SyncService::local)
                .with(this::withEndpoint)
                .withPropertyValues(
                        "spring.jmx.enabled=true",
                        "management.endpoints.web.exposure.include=*",
                        "management.endpoints.jmx.exposure.include=*")
                .withPropertyValues(Stream.of(settings.split(" "))
                        .map(setting -> "management." + setting.replace("ID", id))
                        .toArray(String[]::new))
                .run(context -> assertThat(Stream.<ExposableEndpoint<?>>concat(
                                context.getBean(WebEndpointsSupplier.class).getEndpoints().stream(),
                                context.getBean(JmxEndpointsSupplier.class).getEndpoints().stream()))
                        .hasSize(technologies)
                        .allSatisfy(endpoint -> assertThat(endpoint.getOperations().stream()
                                        .anyMatch(operation -> operation.getType() != OperationType.READ))
                                .as("%s has writes", endpoint.getEndpointId())
                                .isEqualTo(isOpen)));
    }
}
