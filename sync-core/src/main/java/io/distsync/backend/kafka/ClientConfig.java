package io.distsync.backend.kafka;

import io.distsync.internal.concurrent.Randomness;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Configures and creates the Kafka clients of one backend. The application provides the connection settings. This class
 * overrides the settings that affect guarantees or latency, because the application tuned them for its own records.
 * Explicit overrides apply last.
 * Each client gets a unique id, which Kafka uses to name threads and MBeans.
 */
final class ClientConfig {

    static final int BATCH_BYTES = 64 * 1_024; // a commit of 256 small changes
    private static final int REQUEST_BYTES = 1 << 20;
    private static final int FETCH_BYTES = 50 << 20;
    private static final long BUFFER_BYTES = 32 << 20;

    /** The fetch size per partition. It is large enough for topics that share a partition. */
    private static final int PARTITION_FETCH_BYTES = 1 << 20;

    private static final int REQUEST_TIMEOUT_MILLIS = 30_000;

    private static final String DEFAULT_ID = "distsync";

    /** Finds the settings for brokers and credentials, including the key of Spring Boot's SSL bundle. */
    private static final Pattern CONNECTION = Pattern.compile("\\b(bootstrap|security|sasl|ssl)\\.");

    /** Keeps the metadata of rarely written topics, which the producer would drop after five minutes. */
    private static final Duration METADATA_IDLE = Duration.ofDays(30);

    /** The feed uses no consumer group, and Kafka rejects some of these settings without one. */
    private static final Set<String> GROUP_SETTINGS = Set.of(
            ConsumerConfig.GROUP_ID_CONFIG,
            ConsumerConfig.GROUP_INSTANCE_ID_CONFIG,
            ConsumerConfig.GROUP_PROTOCOL_CONFIG,
            ConsumerConfig.GROUP_REMOTE_ASSIGNOR_CONFIG,
            ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG,
            ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG,
            ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG,
            ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG);

    /**
     * After a fatal error, such as a rejected login, the admin client fails every call until it has refreshed its metadata.
     * Kafka's default would delay that by up to five minutes.
     */
    private static final int ADMIN_METADATA_AGE_MILLIS = 5_000;

    /** The settings that overrides cannot change, with their only value. */
    private static final Map<String, String> FIXED = Map.of(
            ProducerConfig.ACKS_CONFIG,
            "all",
            ProducerConfig.MAX_BLOCK_MS_CONFIG,
            "0",
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
            "false",
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
            "none",
            ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
            "false");

    private final Map<String, Object> admin;
    private final Map<String, Object> producer;
    private final Map<String, Object> consumer;
    private final Map<String, Object> overrides;
    private final int maxPayloadBytes;
    private final String id = HexFormat.of().toHexDigits(Randomness.current().nextInt());

    ClientConfig(
            Map<String, Object> admin,
            Map<String, Object> producer,
            Map<String, Object> consumer,
            Map<String, Object> overrides,
            int maxPayloadBytes) {
        if (maxPayloadBytes > Integer.MAX_VALUE - RecordFormat.OVERHEAD) {
            throw new IllegalArgumentException("maxPayloadBytes must be at most "
                    + (Integer.MAX_VALUE - RecordFormat.OVERHEAD) + " with Kafka, but is " + maxPayloadBytes);
        }
        this.admin = Map.copyOf(admin);
        this.producer = Map.copyOf(producer);
        this.consumer = Map.copyOf(consumer);
        this.overrides = Map.copyOf(overrides);
        this.maxPayloadBytes = maxPayloadBytes;
        overrides.forEach(this::checkOverride);
    }

    private void checkOverride(String name, Object value) {
        String fixed = FIXED.get(name);
        if (fixed != null && !fixed.equalsIgnoreCase(value.toString().trim())) {
            throw new ConfigException(name, value, "distsync requires the value " + fixed);
        }
        if (name.startsWith("transaction") || name.startsWith("group.") || name.endsWith("serializer")) {
            throw new ConfigException(name, value, "distsync uses no transactions, groups or custom serializers");
        }
        boolean limitsRecords =
                name.equals(ProducerConfig.MAX_REQUEST_SIZE_CONFIG) || name.equals(ProducerConfig.BUFFER_MEMORY_CONFIG);
        if (limitsRecords && clamp(0, value, Integer.MAX_VALUE) < maxRecordBytes()) {
            throw new ConfigException(
                    name,
                    value,
                    "a record can have " + maxRecordBytes() + " bytes; raise the value or lower sync.max-payload-size");
        }
    }

    String describeAdmin() {
        return describe("admin client", admin);
    }

    String describeProducer() {
        return describe("producer", producer);
    }

    String describeConsumer() {
        return describe("consumer", consumer);
    }

    private String describe(String client, Map<String, Object> given) {
        return "the " + client + " with bootstrap.servers "
                + connection(given).get(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
    }

    /** Returns the admin clients for each {@link ClientCheck}, by the description of the checked client. */
    Map<String, Supplier<Admin>> checks() {
        Map<String, Supplier<Admin>> checks = new LinkedHashMap<>();
        boolean same = connection(producer).equals(connection(consumer));
        if (!connection(producer).equals(connection(admin))) {
            checks.put(
                    same ? describe("producer and consumer", producer) : describeProducer(),
                    () -> Admin.create(adminConfig(producer, "producer-check")));
        }
        if (!same && !connection(consumer).equals(connection(admin))) {
            checks.put(describeConsumer(), () -> Admin.create(adminConfig(consumer, "consumer-check")));
        }
        return checks;
    }

    private Map<String, Object> connection(Map<String, Object> given) {
        Map<String, Object> config = new HashMap<>(given);
        config.putAll(overrides);
        config.keySet().removeIf(CONNECTION.asPredicate().negate());
        return config;
    }

    /** Returns the addresses at which a new admin client looks for brokers. */
    List<String> bootstrapServers() {
        String name = AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG;
        List<?> servers = (List<?>)
                ConfigDef.parseType(name, connection(admin).getOrDefault(name, List.of()), ConfigDef.Type.LIST);
        return servers.stream().map(String::valueOf).toList();
    }

    Admin admin() {
        return Admin.create(adminConfig());
    }

    Producer<byte[], byte[]> producer() {
        return new KafkaProducer<>(producerConfig(), new ByteArraySerializer(), new ByteArraySerializer());
    }

    Consumer<byte[], byte[]> consumer() {
        return new KafkaConsumer<>(consumerConfig(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    int maxRecordBytes() {
        return maxPayloadBytes + RecordFormat.OVERHEAD;
    }

    /** Returns room for two commits of maximum size: one in flight and the next. */
    private long bufferBytes() {
        long largestCommit = maxPayloadBytes + (long) Limits.MAX_MUTATIONS * RecordFormat.OVERHEAD;
        return Math.max(BUFFER_BYTES, 2 * largestCommit);
    }

    Map<String, Object> adminConfig() {
        return adminConfig(admin, "admin");
    }

    private Map<String, Object> adminConfig(Map<String, Object> given, String role) {
        Map<String, Object> config = common(given, role);
        config.put(AdminClientConfig.RETRIES_CONFIG, Integer.MAX_VALUE); // within the timeout of a call
        config.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, 2 * REQUEST_TIMEOUT_MILLIS);
        override(config);
        config.compute(
                AdminClientConfig.METADATA_MAX_AGE_CONFIG, (name, age) -> clamp(100, age, ADMIN_METADATA_AGE_MILLIS));
        return config;
    }

    Map<String, Object> producerConfig() {
        Map<String, Object> config = common(producer, "producer");
        config.put(ProducerConfig.ACKS_CONFIG, "all");
        // Some brokers forbid idempotent writes. Readers drop duplicates in any case.
        boolean idempotent = !String.valueOf(config.get(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG))
                .trim()
                .equalsIgnoreCase("false");
        config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, idempotent);
        config.put(ProducerConfig.RETRIES_CONFIG, Integer.MAX_VALUE); // within delivery.timeout.ms
        config.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, idempotent ? 5 : 1); // keeps the order
        // Redis driver threads send and must not block. A commit that does not fit stays in the outbox.
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 0);
        config.put(ProducerConfig.METADATA_MAX_IDLE_CONFIG, METADATA_IDLE.toMillis());
        config.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        config.put(ProducerConfig.BATCH_SIZE_CONFIG, Math.min(BATCH_BYTES, maxRecordBytes()));
        config.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, Math.max(REQUEST_BYTES, maxRecordBytes()));
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, bufferBytes());
        config.compute( // Kafka rejects a delivery timeout below the request timeout.
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                (name, given) -> Math.max(requestTimeout(config), clamp(2_000, given, 120_000)));
        config.remove(ProducerConfig.PARTITIONER_CLASS_CONFIG);
        config.keySet().removeIf(name -> name.startsWith("transaction"));
        override(config);
        return config;
    }

    Map<String, Object> consumerConfig() {
        Map<String, Object> config = common(consumer, "consumer");
        config.keySet().removeAll(GROUP_SETTINGS);
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        // The library uses no transactions, so the feed need not wait for those of other producers.
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
        config.put(ConsumerConfig.CHECK_CRCS_CONFIG, true);
        config.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, ConsumerConfig.DEFAULT_MAX_POLL_RECORDS);
        config.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, 2 * REQUEST_TIMEOUT_MILLIS);
        config.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 1);
        config.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, Math.max(FETCH_BYTES, maxRecordBytes()));
        config.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, Math.max(PARTITION_FETCH_BYTES, maxRecordBytes()));
        // Assigning a partition and closing the consumer both wait for the fetch in flight.
        config.compute(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (name, given) -> clamp(10, given, 500));
        override(config);
        return config;
    }

    /** Returns the random part that the client ids share. */
    String id() {
        return id;
    }

    private Map<String, Object> common(Map<String, Object> given, String role) {
        Map<String, Object> config = new HashMap<>(given);
        config.putAll(overrides); // Other settings are derived from them.
        config.merge(AdminClientConfig.CLIENT_ID_CONFIG, DEFAULT_ID, (name, fallback) -> name);
        config.compute(AdminClientConfig.CLIENT_ID_CONFIG, (key, name) -> name + "-" + id + "-" + role);
        config.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, requestTimeout(config));
        config.put(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG, 100);
        config.put(AdminClientConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 1_000);
        config.put(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG, 50);
        config.put(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, 1_000);
        // Kafka's recovery logs thousands of lines a second during an outage. KafkaBroadcaster replaces the clients
        // instead.
        config.put("metadata.recovery.strategy", "none");
        return config;
    }

    /** Applies the overrides. The client id already contains its override, and must stay unique. */
    private void override(Map<String, Object> config) {
        overrides.forEach((name, value) -> {
            if (!name.equals(AdminClientConfig.CLIENT_ID_CONFIG)) {
                config.put(name, value);
            }
        });
    }

    private static int requestTimeout(Map<String, Object> config) {
        return clamp(1_000, config.get(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG), REQUEST_TIMEOUT_MILLIS);
    }

    /** Clamps the application's value. The upper bound is Kafka's default. */
    private static int clamp(int least, @Nullable Object given, int most) {
        try {
            return given == null
                    ? most
                    : Math.max(
                            least,
                            Math.min(most, Integer.parseInt(given.toString().trim())));
        } catch (NumberFormatException e) {
            return most; // a number beyond the range, or a reference that Kafka would resolve
        }
    }

    /** Returns whether the failure means that no broker name resolves, which may be temporary. */
    static boolean isUnresolved(KafkaException failure) {
        return failure.getCause() instanceof ConfigException cause
                && String.valueOf(cause.getMessage()).contains("No resolvable bootstrap");
    }

    /** Logs a failed attempt to create a client, which the caller repeats. */
    static void logCreationFailure(Logger log, RuntimeException failure) {
        if (failure instanceof KafkaException cause && isUnresolved(cause)) {
            log.debug("No Kafka broker name resolves", failure);
        } else {
            KafkaLogEvent.BROADCAST_CLIENTS_FAILED
                    .on(log)
                    .setCause(failure)
                    .log("Failed to create the Kafka clients; retrying");
        }
    }
}
