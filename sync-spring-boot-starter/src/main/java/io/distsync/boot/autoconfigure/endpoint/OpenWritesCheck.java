package io.distsync.boot.autoconfigure.endpoint;

import io.distsync.internal.log.LogEvent;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.core.env.Environment;

/** Warns about each exposed endpoint of the starter whose writes are open only through the default of all endpoints. */
record OpenWritesCheck(ListableBeanFactory beans, Environment environment) implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(OpenWritesCheck.class);

    /** The writes of all other endpoints exist only with their own {@code access} property. */
    private static final Set<String> FOLLOW_THE_DEFAULT = Set.of("syncconfig", "syncprojections", "syncraft");

    @Override
    public void afterSingletonsInstantiated() {
        Stream.of("management.endpoints.access.default", "management.endpoints.enabled-by-default")
                .filter(environment::containsProperty)
                .findFirst()
                .ifPresent(this::warnAboutEndpoints);
    }

    private void warnAboutEndpoints(String globalDefault) {
        EndpointAccessResolver resolver = beans.getBeanProvider(EndpointAccessResolver.class)
                .getIfUnique(() -> new PropertiesEndpointAccessResolver(environment));
        for (String name : beans.getBeanNamesForAnnotation(Endpoint.class)) {
            Class<?> type = beans.getType(name);
            Endpoint endpoint = beans.findAnnotationOnBean(name, Endpoint.class);
            if (type != null
                    && endpoint != null
                    && type.getName().startsWith("io.distsync.boot.")
                    && FOLLOW_THE_DEFAULT.contains(endpoint.id())
                    && isOpenedByDefault(endpoint, resolver)) {
                LogEvent.ENDPOINT_WRITES_OPEN
                        .on(log)
                        .log(
                                "{} opens the write operations of the endpoint '{}'. Set management.endpoint.{}.access to"
                                        + " read-only, or secure the endpoint and set it to unrestricted",
                                globalDefault,
                                endpoint.id(),
                                endpoint.id());
            }
        }
    }

    private boolean isOpenedByDefault(Endpoint endpoint, EndpointAccessResolver resolver) {
        String prefix = "management.endpoint." + endpoint.id();
        return endpoint.defaultAccess() != Access.UNRESTRICTED
                && !environment.containsProperty(prefix + ".access")
                && !environment.containsProperty(prefix + ".enabled")
                && resolver.accessFor(EndpointId.of(endpoint.id()), endpoint.defaultAccess()) == Access.UNRESTRICTED;
    }
}
