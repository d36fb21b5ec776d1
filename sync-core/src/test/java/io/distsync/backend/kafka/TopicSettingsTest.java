package io.distsync.backend.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.junit.jupiter.api.Test;

class TopicSettingsTest {

    private final TopicSettings settings = new TopicSettings(2_000_000, null);

    @Test
    void newTopicFitsTheLargestRecordAndIsNotCompacted() {
        assertThat(settings.initial()).isEqualTo(Map.of("cleanup.policy", "delete", "max.message.bytes", "2000000"));
        assertThat(new TopicSettings(1, Duration.ofHours(1)).initial()).containsEntry("retention.ms", "3600000");
    }

    @Test
    void unsuitableBrokerDefaultsAreOverridden() {
        Config brokerDefaults = new Config(List.of(
                entry("cleanup.policy", "compact,delete", ConfigSource.STATIC_BROKER_CONFIG),
                entry("max.message.bytes", "1048588", ConfigSource.DEFAULT_CONFIG)));

        assertThat(settings.changes(brokerDefaults)).isEqualTo(settings.initial());
    }

    @Test
    void lowSizeLimitIsRaised() {
        assertThat(settings.changes(
                        new Config(List.of(entry("max.message.bytes", "1064960", ConfigSource.DYNAMIC_TOPIC_CONFIG)))))
                .isEqualTo(Map.of("max.message.bytes", "2000000"));
    }

    @Test
    void explicitCompactionIsRejectedAndNotChanged() {
        Config compacted = new Config(List.of(
                entry("cleanup.policy", "compact", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                entry("max.message.bytes", "2000000", ConfigSource.DYNAMIC_TOPIC_CONFIG)));

        assertThat(settings.changes(compacted)).isEmpty();
        assertThat(settings.problem(TopicSettings.values(compacted))).contains("'compact'", "must be 'delete'");
    }

    @Test
    void suitableOrUnreportedSettingsAreKept() {
        Config larger = new Config(List.of(
                entry("cleanup.policy", "delete", ConfigSource.DEFAULT_CONFIG),
                entry("max.message.bytes", "2000001", ConfigSource.STATIC_BROKER_CONFIG),
                entry("min.insync.replicas", "1", ConfigSource.DEFAULT_CONFIG)));

        for (Config config : List.of(larger, new Config(List.of()))) {
            assertThat(settings.changes(config)).isEmpty();
            assertThat(settings.problem(TopicSettings.values(config))).isNull();
        }
    }

    @Test
    void onlyCompactionIsAnUnsuitablePolicy() {
        assertThat(settings.problem(Map.of("cleanup.policy", "delete,delete"))).isNull();
        assertThat(settings.problem(Map.of("cleanup.policy", "delete,compact"))).contains("must be 'delete'");
    }

    private static ConfigEntry entry(String name, String value, ConfigSource source) {
        return new ConfigEntry(name, value, source, false, false, List.of(), ConfigEntry.ConfigType.STRING, null);
    }
}
