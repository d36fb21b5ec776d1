package io.distsync.boot.autoconfigure.registry;

import io.distsync.boot.SyncOwnRegistration;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.ConditionalOnFlag;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.load.LoadGate;
import io.distsync.boot.internal.registry.HostAddress;
import io.distsync.boot.internal.registry.InstanceReadiness;
import io.distsync.boot.internal.registry.OwnRegistration;
import io.distsync.boot.internal.registry.RegistrationParticipant;
import io.distsync.boot.internal.registry.SelfCheck;
import io.distsync.boot.internal.registry.WebServerAddress;
import io.distsync.registry.HealthCheckOptions;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import java.util.Objects;
import java.util.UUID;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Auto-configuration that registers the application. Spring Cloud's auto-registration property can also disable it. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean({SyncRegistry.class, SyncProperties.class})
@ConditionalOnFlag("sync.registry.register")
@ConditionalOnFlag(value = "spring.cloud.service-registry.auto-registration.enabled", matchIfMissing = true)
@EnableConfigurationProperties(SyncRegistrationProperties.class)
public final class SyncRegistrationAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(SyncOwnRegistration.class)
    InstanceReadiness syncInstanceReadiness(ApplicationContext context, Readiness startup, LoadGate loads) {
        return new InstanceReadiness(context, startup, loads);
    }

    @Bean
    @ConditionalOnMissingBean(SyncOwnRegistration.class)
    OwnRegistration syncOwnRegistration(
            SyncRegistry registry,
            SyncRegistrationProperties properties,
            Environment environment,
            ObjectProvider<HostAddress> address,
            InstanceReadiness readiness,
            ObjectProvider<RegistrationParticipant> participant) {
        String service = service(properties, environment);
        OwnRegistration own = new OwnRegistration(
                () -> instance(
                        service, properties, environment, address.getIfAvailable(() -> HostAddress::ofThisMachine)),
                instance -> registry.register(
                        instance,
                        withCheck(registry.defaults().withReadiness(readiness), properties.healthCheck(), environment)),
                () -> participant.getIfAvailable(() -> RegistrationParticipant.NONE));
        readiness.onChange(own::onReadinessChange);
        return own;
    }

    private static String service(SyncRegistrationProperties properties, Environment environment) {
        if (properties.service() != null) {
            return properties.service();
        }
        String name = environment.getProperty("spring.application.name", "");
        if (name.isEmpty()) {
            throw new InvalidSyncPropertyException(
                    "sync.registry.service", "", "must be set if spring.application.name is not");
        }
        SyncRegistrationProperties.requireText("spring.application.name", name);
        return name;
    }

    private static ServiceInstance instance(
            String service, SyncRegistrationProperties properties, Environment environment, HostAddress address) {
        WebServerAddress server = WebServerAddress.ofApplication(environment);
        int port = properties.port() == null ? server.port() : properties.port();
        if (port != server.port()) {
            server = WebServerAddress.NONE; // Callers connect through a proxy or a mapped port.
        }
        String host = properties.host() == null ? server.host() : properties.host();
        // A loopback address is the same on every machine, so it cannot identify an instance.
        boolean ambiguous = properties.host() == null && server.isLoopback();
        String machine = host == null || ambiguous ? address.find() : host;
        return ServiceInstance.of(service, host == null ? machine : host, port)
                .withId(id(properties, machine, port))
                .withSecure(properties.secure() || server.secure())
                .withWeight(Objects.requireNonNull(properties.weight()))
                .withPool(properties.pool())
                .withZone(properties.zone())
                .withMetadata(properties.metadata());
    }

    private static String id(SyncRegistrationProperties properties, String host, int port) {
        if (properties.id() != null) {
            return properties.id();
        }
        return port == 0 ? UUID.randomUUID().toString() : host + ":" + port;
    }

    private static RegistrationOptions withCheck(
            RegistrationOptions options, SyncRegistrationProperties.Check check, Environment environment) {
        return check.path() == null
                ? options
                : options.withHealthCheck(
                        SelfCheck.http(check.path(), environment),
                        HealthCheckOptions.defaults().withInterval(check.interval()));
    }
}
