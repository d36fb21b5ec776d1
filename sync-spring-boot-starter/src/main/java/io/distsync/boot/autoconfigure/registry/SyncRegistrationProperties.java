package io.distsync.boot.autoconfigure.registry;

import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.checkRange;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.registry.HealthCheck;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the application's registration.
 *
 * @param register Whether to register the application after its web server has started.
 * @param service Name of the service. Defaults to spring.application.name.
 * @param id Unique id of this instance. Defaults to host:port, or to a new random id at each startup if there is no
 *     port.
 * @param host Host to register. Defaults to server.address, or else to the first non-loopback address of this machine.
 * @param port Port to register. From 0 (no port) to 65535. Defaults to the port of the web server.
 * @param secure Whether callers must use TLS. Always true if the registered web server uses TLS.
 * @param weight Share of calls that this instance receives, relative to other instances. From 0 to 1000. Defaults to the metadata
 *     entry "weight", or else to 1.
 * @param pool Pool of instances within the service that this instance belongs to. Defaults to the metadata entry "pool".
 * @param zone Zone in which this instance runs. Defaults to the metadata entry "zone".
 * @param metadata Additional key-value pairs to publish to callers.
 */
@ConfigurationProperties("sync.registry")
public record SyncRegistrationProperties(
        @DefaultValue("false") boolean register,
        @Nullable String service,
        @Nullable String id,
        @Nullable String host,
        @Nullable Integer port,
        @DefaultValue("false") boolean secure,
        @Nullable Integer weight,
        @DefaultValue("") String pool,
        @DefaultValue("") String zone,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue Check healthCheck) {

    private static final int MAX_PORT = 65_535;

    public SyncRegistrationProperties {
        requireText("sync.registry.service", service);
        requireText("sync.registry.id", id);
        requireKey("sync.registry.id", id);
        requireText("sync.registry.host", host);
        if (port != null) {
            checkRange("sync.registry.port", port, 0, MAX_PORT);
        }
        zone = merge("zone", zone, metadata);
        pool = merge("pool", pool, metadata);
        String stated = merge("weight", Objects.toString(weight, ""), metadata);
        Map<String, String> others = new HashMap<>(metadata);
        if (weight == null) {
            weight = stated.matches("\\d{1,3}|1000") ? Integer.parseInt(stated) : 1;
        }
        others.remove("weight", weight.toString()); // The entry would outlast a change of the weight.
        checkRange("sync.registry.weight", weight, 0, ServiceInstance.MAX_WEIGHT);
        metadata = Map.copyOf(others);
        requireSize(metadata);
    }

    /**
     * Health check properties.
     *
     * @param path HTTP path at which the application checks itself, such as /actuator/health/readiness. The instance is
     *     up while the response status is 2xx. If not set, the check is disabled.
     * @param interval Interval between checks. From 10ms to 1d.
     */
    public record Check(
            @Nullable String path, @DefaultValue("10s") Duration interval) {

        private static final Duration MIN_INTERVAL = Duration.ofMillis(10);
        private static final Duration MAX_INTERVAL = Duration.ofDays(1);

        public Check {
            if (path != null) {
                requirePath(path);
            }
            if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
                throw new InvalidSyncPropertyException(
                        "sync.registry.health-check.interval", interval.toMillis() + "ms", "must be from 10ms to 1d");
            }
        }

        private static void requirePath(String path) {
            try {
                HealthCheck unused = HealthCheck.http(path);
            } catch (IllegalArgumentException e) {
                throw new InvalidSyncPropertyException(
                        "sync.registry.health-check.path", path, "must be a path that begins with a slash");
            }
        }
    }

    /** Spring Cloud has these properties in the metadata. */
    private static String merge(String name, String value, Map<String, String> metadata) {
        String entry = metadata.getOrDefault(name, value).strip();
        if (!value.isEmpty() && !entry.equals(value.strip())) {
            throw new InvalidSyncPropertyException(
                    "sync.registry.metadata." + name,
                    entry,
                    "must be removed or agree with sync.registry." + name + " (" + value + ")");
        }
        return value.isEmpty() ? entry : value;
    }

    static void requireText(String property, @Nullable String value) {
        if (value != null && value.isBlank()) {
            throw new InvalidSyncPropertyException(property, value, "must not be empty");
        }
    }

    private static void requireKey(String property, @Nullable String value) {
        if (value != null && value.length() > Limits.MAX_KEY_LENGTH) {
            throw new InvalidSyncPropertyException(
                    property, value, "must have at most " + Limits.MAX_KEY_LENGTH + " characters");
        }
    }

    private static void requireSize(Map<String, String> metadata) {
        int size = metadata.entrySet().stream()
                .mapToInt(entry -> entry.getKey().length() + entry.getValue().length())
                .sum();
        if (size > SyncRegistry.MAX_METADATA) {
            throw new InvalidSyncPropertyException(
                    "sync.registry.metadata",
                    size + " characters",
                    "must have at most " + SyncRegistry.MAX_METADATA + " characters, keys included");
        }
    }
}
