package io.distsync.backend.kafka;

import io.distsync.version.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a Kafka topic needs to accept and keep every record.
 *
 * @param maxRecordBytes the size of the largest record
 * @param retention the retention of new Kafka topics, or {@code null} for the brokers' default
 */
record TopicSettings(int maxRecordBytes, @Nullable Duration retention) {

    /** Fits Kafka's default of 1,048,588 bytes, and a request of Azure Event Hubs, which has at most 1,046,528. */
    private static final int USUAL_RECORD_LIMIT = 1_045_504;

    /** Returns the record limit for unknown settings. A payload size above the default implies a Kafka topic that fits it. */
    static int assumedRecordLimit(int maxRecordBytes) {
        return maxRecordBytes > Limits.DEFAULT_MAX_PAYLOAD_BYTES + RecordFormat.OVERHEAD
                ? maxRecordBytes
                : USUAL_RECORD_LIMIT;
    }

    /** Returns the size of the largest record that may be sent to a Kafka topic with these settings. */
    int recordLimit(Map<String, String> present) {
        long message = number(present, TopicConfig.MAX_MESSAGE_BYTES_CONFIG, assumedRecordLimit(maxRecordBytes));
        long segment =
                number(present, TopicConfig.SEGMENT_BYTES_CONFIG, Long.MAX_VALUE); // A batch must fit one segment.
        return (int) Math.min(maxRecordBytes, Math.min(message, segment));
    }

    /** Returns the settings for a new Kafka topic. */
    Map<String, String> initial() {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE);
        settings.put(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, String.valueOf(maxRecordBytes));
        if (retention != null) {
            settings.put(TopicConfig.RETENTION_MS_CONFIG, String.valueOf(retention.toMillis()));
        }
        return settings;
    }

    /**
     * Returns the settings to change in an existing Kafka topic. An explicit cleanup policy is never changed, because
     * an operator may have set it on purpose; {@link #problem} reports it instead.
     */
    Map<String, String> changes(Config present) {
        Map<String, String> changes = new LinkedHashMap<>();
        ConfigEntry policy = present.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        if (policy != null
                && policy.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                && isUnfit(policy.value())) {
            changes.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE);
        }
        if (largestRecord(values(present)) < maxRecordBytes) {
            changes.put(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, String.valueOf(maxRecordBytes));
        }
        return changes;
    }

    /**
     * Describes a setting that would lose or reject records, or returns {@code null} if there is none. No value of {@code
     * min.insync.replicas} does, because brokers since 3.7 limit it to the number of replicas.
     */
    @Nullable
    String problem(Map<String, String> present) {
        String policy = present.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        if (isUnfit(policy)) {
            return "its cleanup.policy is '" + policy
                    + "', but must be 'delete': all changes of a topic have the same key,"
                    + " so compaction would leave the last one only";
        }
        long largest = largestRecord(present);
        int batch = Math.min(ClientConfig.BATCH_BYTES, maxRecordBytes);
        if (largest < batch) {
            return "its max.message.bytes is " + largest + ", but must be at least " + batch
                    + " for a batch of records";
        }
        return null;
    }

    private static boolean isUnfit(@Nullable String policy) {
        return policy != null && policy.toLowerCase(Locale.ROOT).contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    private static long largestRecord(Map<String, String> settings) {
        return number(settings, TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Long.MAX_VALUE);
    }

    /** Returns the settings that have a value. Some brokers omit settings. */
    static Map<String, String> values(Config config) {
        Map<String, String> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (entry.value() != null && !entry.value().isEmpty()) {
                values.put(entry.name(), entry.value());
            }
        }
        return values;
    }

    static long number(Map<String, String> settings, String name, long otherwise) {
        String value = settings.get(name);
        return value == null ? otherwise : Long.parseLong(value);
    }
}
