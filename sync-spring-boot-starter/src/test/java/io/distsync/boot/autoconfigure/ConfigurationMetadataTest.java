package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.internal.service.ModeProviders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the configuration metadata that IDEs display. */
class ConfigurationMetadataTest {

    /** Defaults that must not change. {@code PublicApiTest} records the name of each new property. */
    private static final Map<String, String> PROPERTIES = new TreeMap<>(Map.ofEntries(
            Map.entry("sync.enabled", "true"),
            Map.entry("sync.mode", "local"),
            Map.entry("sync.prefix", ""),
            Map.entry("sync.timeout", "5s"),
            Map.entry("sync.heartbeat", "1s"),
            Map.entry("sync.max-payload-size", "1MB"),
            Map.entry("sync.max-conflicts", "1000"),
            Map.entry("sync.shutdown-grace", "10s"),
            Map.entry("sync.lease.sweep", "500ms"),
            Map.entry("sync.lock.lease", "30s"),
            Map.entry("sync.semaphore.lease", "30s"),
            Map.entry("sync.counter.lease", "15s"),
            Map.entry("sync.election.lease", "15s"),
            Map.entry("sync.registry.lease", "15s"),
            Map.entry("sync.registry.register", "false"),
            Map.entry("sync.registry.service", "none"),
            Map.entry("sync.registry.id", "none"),
            Map.entry("sync.registry.host", "none"),
            Map.entry("sync.registry.port", "none"),
            Map.entry("sync.registry.secure", "false"),
            Map.entry("sync.registry.weight", "none"),
            Map.entry("sync.registry.pool", ""),
            Map.entry("sync.registry.zone", ""),
            Map.entry("sync.registry.metadata", "none"),
            Map.entry("sync.registry.health-check.path", "none"),
            Map.entry("sync.registry.health-check.interval", "10s"),
            Map.entry("sync.registry.discovery.enabled", "true"),
            Map.entry("sync.registry.loadbalancer.enabled", "true"),
            Map.entry("sync.lock.shedlock.enabled", "true"),
            Map.entry("sync.lock.confirm-reads", "true"),
            Map.entry("sync.lock.integration.enabled", "true"),
            Map.entry("sync.listener.buffer", "none"),
            Map.entry("sync.lifecycle.load-stall-timeout", "1m"),
            Map.entry("sync.lifecycle.load-wait", "30s"),
            Map.entry("sync.health.down-after", "10s"),
            Map.entry("sync.metrics.max-topics", "100"),
            Map.entry("sync.observation.enabled", "none"),
            Map.entry("sync.redis.replica-timeout", "500ms"),
            Map.entry("sync.kafka.create-topics", "true"),
            Map.entry("sync.kafka.outbox-limit", "128MB"),
            Map.entry("sync.kafka.partitions", "6"),
            Map.entry("sync.kafka.replication-factor", "0"),
            Map.entry("sync.kafka.retention", "none"),
            Map.entry("sync.json.mapper-settings", "false"),
            Map.entry("sync.kafka.topics", "none"),
            Map.entry("sync.kafka.broker-wait", "0s"),
            Map.entry("sync.redis.start-timeout", "30s"),
            Map.entry("sync.kafka.start-timeout", "5s"),
            Map.entry("sync.circuit-breaker.enabled", "true"),
            Map.entry("sync.circuit-breaker.open-after", "none"),
            Map.entry("sync.cache.caches", "none"),
            Map.entry("sync.cache.defaults.copy-values", "none"),
            Map.entry("sync.cache.defaults.feed-loss-policy", "bypass-memory"),
            Map.entry("sync.cache.defaults.hard-timeout", "0s"),
            Map.entry("sync.cache.defaults.jitter", "0.1"),
            Map.entry("sync.cache.defaults.load-wait", "1s"),
            Map.entry("sync.cache.defaults.max-stale", "10s"),
            Map.entry("sync.cache.defaults.max-value-size", "1MB"),
            Map.entry("sync.cache.defaults.maximum-size", "10000"),
            Map.entry("sync.cache.defaults.negative-time-to-live", "1m"),
            Map.entry("sync.cache.defaults.refresh-ahead", "0"),
            Map.entry("sync.cache.defaults.reload-interval", "10ms"),
            Map.entry("sync.cache.defaults.settling-time", "10s"),
            Map.entry("sync.cache.defaults.settling-time-to-live", "1s"),
            Map.entry("sync.cache.defaults.soft-timeout", "0s"),
            Map.entry("sync.cache.defaults.stale-if-error", "0s"),
            Map.entry("sync.cache.defaults.time-to-live", "10m"),
            Map.entry("sync.cache.enabled", "none"),
            Map.entry("sync.cache.redis.connection-factory", "none"),
            Map.entry("sync.cache.redis.url", "none"),
            Map.entry("sync.cache.transaction-aware", "true"),
            Map.entry("sync.cache.trusted-packages", "none"),
            Map.entry("sync.config.cache-file", "none"),
            Map.entry("sync.config.import-timeout", "none"),
            Map.entry("sync.config.max-versions", "none"),
            Map.entry("sync.config.prefixes", "none"),
            Map.entry("sync.config.publish-event", "false"),
            Map.entry("sync.config.refresh-jitter", "1s"),
            Map.entry("sync.config.refresh-scope", "false"),
            Map.entry("sync.restore.directory", "none"),
            Map.entry("sync.restore.file", "none"),
            Map.entry("sync.restore.replace-bookkeeping", "false"),
            Map.entry("sync.restore.lease-wait", "none"),
            Map.entry("sync.restore.minimum-epoch", "0"),
            Map.entry("sync.restore.timeout", "5m"),
            Map.entry("sync.restore.verify", "none"),
            Map.entry("management.endpoint.syncbackup.access", "none"),
            Map.entry("sync.shards.groups", "none"),
            Map.entry("sync.shards.lease", "15s"),
            Map.entry("sync.shards.restart-delay", "0s"),
            Map.entry("sync.shards.settle-time", "3s"),
            Map.entry("sync.shards.stop-timeout", "15s"),
            Map.entry("management.health.sync.enabled", "true"),
            Map.entry("management.endpoint.syncconfig.access", "read_only"),
            Map.entry("management.endpoint.syncconfig.cache.time-to-live", "0ms"),
            Map.entry("management.endpoint.syncconfig.roles", "none"),
            Map.entry("management.endpoint.syncconfig.show-values", "never"),
            Map.entry("management.endpoint.syncprojections.access", "read_only"),
            Map.entry("management.endpoint.syncprojections.cache.time-to-live", "0ms"),
            Map.entry("management.endpoint.sync.access", "unrestricted"),
            Map.entry("management.endpoint.sync.cache.time-to-live", "0ms"),
            Map.entry("management.endpoint.sync.roles", "none"),
            Map.entry("management.endpoint.sync.show-values", "never")));

    private final JsonNode metadata = read();

    @Test
    void propertiesAreListedWithTheirDefaults() {
        Map<String, String> defaults = new TreeMap<>();
        for (JsonNode property : metadata.get("properties")) {
            JsonNode value = property.path("defaultValue");
            defaults.put(
                    property.get("name").asString(),
                    value.isMissingNode() ? "none" : value.isArray() ? value.toString() : value.asString());
        }
        assertThat(defaults).containsAllEntriesOf(PROPERTIES);
    }

    @Test
    void everyPropertyHasATypeAndADescription() {
        for (JsonNode property : metadata.get("properties")) {
            String name = property.get("name").asString();
            assertThat(property.path("type").asString("")).as("type of " + name).isNotEmpty();
            assertThat(property.path("description").asString(""))
                    .as("description of " + name)
                    .endsWith(".")
                    .matches("(?s)[A-Z].*");
        }
    }

    @Test
    void everyValueOfAnEnumHasAHint() {
        assertThat(hints("sync.mode"))
                .containsOnlyKeys(Stream.concat(new ModeProviders(null).names().stream(), Stream.of("jdbc", "raft"))
                        .toList());
        assertThat(hints("management.endpoint.sync.show-values"))
                .containsOnlyKeys("never", "when-authorized", "always");
    }

    private Map<String, String> hints(String property) {
        Map<String, String> found = new TreeMap<>();
        for (JsonNode hint : metadata.get("hints")) {
            if (hint.get("name").asString().equals(property)) {
                hint.get("values")
                        .forEach(value -> found.put(
                                value.get("value").asString(),
                                value.get("description").asString()));
            }
        }
        return found;
    }

    private static JsonNode read() {
        try (InputStream in =
                SyncProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            return JsonMapper.shared().readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
