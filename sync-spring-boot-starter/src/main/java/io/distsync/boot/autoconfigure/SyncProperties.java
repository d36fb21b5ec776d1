package io.distsync.boot.autoconfigure;

import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.checkRange;
import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.format;

import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for the synchronisation service. The record is long because it documents and validates each property.
 *
 * @param enabled Whether to enable the synchronisation service. When disabled, no service or threads are created.
 * @param mode Backend that stores and distributes the state: local, jdbc, redis, kafka, raft or a mode of another module.
 * @param prefix Prefix for every key, channel and Kafka topic, to separate applications that share a store. At most 100
 *     characters of A-Z a-z 0-9 . _ - : and /. Not used in local mode and Raft mode.
 * @param timeout Timeout of an operation, including retries. From 1ms to 1d.
 * @param heartbeat Interval between checks of the connection and the server's identity. An unresponsive server is
 *     detected within three intervals. From 10ms to 1m. Not used in local mode.
 * @param retention Default number of changes that the log of a topic keeps, so that disconnected subscribers can catch
 *     up. At least 256. If not set, a log keeps 1000 changes, or 256 if its values average more than 32 kB.
 * @param maxPayloadSize Maximum payload size of a commit. From 1KB to 512MB, at most 64MB in PostgreSQL mode, and
 *     at most 8MB in Raft mode.
 * @param maxConflicts Maximum number of conflicts with other writers before an operation fails. At least 1.
 * @param shutdownGrace Maximum time to wait at shutdown for operations in flight and running listeners. From 0s to 1h.
 */
@ConfigurationProperties("sync")
public record SyncProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("local") String mode,
        @DefaultValue("") String prefix,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("1s") Duration heartbeat,
        @Nullable Long retention,
        @DefaultValue("1MB") DataSize maxPayloadSize,
        @DefaultValue("1000") int maxConflicts,
        @DefaultValue("10s") Duration shutdownGrace,
        @DefaultValue Lease lease,
        @DefaultValue Lock lock,
        @DefaultValue Semaphore semaphore,
        @DefaultValue Counter counter,
        @DefaultValue Election election,
        @DefaultValue Registry registry,
        @DefaultValue Listener listener,
        @DefaultValue Json json,
        @DefaultValue Health health,
        @DefaultValue Metrics metrics,
        @DefaultValue Observation observation,
        @DefaultValue Redis redis,
        @DefaultValue Kafka kafka,
        @DefaultValue CircuitBreaker circuitBreaker) {

    private static final int MAX_PREFIX_LENGTH = 100;
    private static final DataSize MIN_PAYLOAD = DataSize.ofKilobytes(1);
    private static final DataSize MAX_PAYLOAD = DataSize.ofMegabytes(512);

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
    public SyncProperties {
        requirePrefix(prefix);
        checkRange("sync.timeout", timeout, Duration.ofMillis(1), Duration.ofDays(1));
        checkRange("sync.heartbeat", heartbeat, Duration.ofMillis(10), Duration.ofMinutes(1));
        if (retention != null) {
            requireAtLeast("sync.retention", retention, Limits.MAX_MUTATIONS);
        }
        if (maxPayloadSize.compareTo(MIN_PAYLOAD) < 0 || maxPayloadSize.compareTo(MAX_PAYLOAD) > 0) {
            throw new InvalidSyncPropertyException(
                    "sync.max-payload-size", maxPayloadSize, "must be from 1KB to 512MB");
        }
        requireAtLeast("sync.max-conflicts", maxConflicts, 1);
        Integer replicas = redis.replicas();
        if (replicas != null && replicas > 0 && redis.replicaTimeout().compareTo(heartbeat) > 0) {
            throw new InvalidSyncPropertyException(
                    "sync.redis.replica-timeout",
                    format(redis.replicaTimeout()),
                    "must be at most sync.heartbeat, which is " + format(heartbeat));
        }
        if (kafka.brokerWait().compareTo(timeout) >= 0) {
            throw new InvalidSyncPropertyException(
                    "sync.kafka.broker-wait",
                    format(kafka.brokerWait()),
                    "must be less than sync.timeout, which is " + format(timeout));
        }
        checkRange("sync.shutdown-grace", shutdownGrace, Duration.ZERO, Duration.ofHours(1));
    }

    /**
     * Lease properties.
     *
     * @param sweep Interval between sweeps for expired entries. An expiry is detected within the time to live plus two
     *     intervals. From 1ms to 1h.
     */
    public record Lease(@DefaultValue("500ms") Duration sweep) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Lease {
            checkRange("sync.lease.sweep", sweep, Duration.ofMillis(1), Duration.ofHours(1));
        }
    }

    /**
     * Lock properties.
     *
     * @param lease Default time after which a lock expires if its holder crashes or cannot reach the store. From 100ms
     *     to 365d.
     * @param confirmReads Whether the holder of a lock, permit, job run, term or shard reads the writes of earlier holders from
     *     handles, replicas and caches. This costs a round trip for each topic that it reads.
     */
    public record Lock(
            @DefaultValue("30s") Duration lease,
            @DefaultValue("true") boolean confirmReads) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Lock {
            requireLease("sync.lock.lease", lease);
        }
    }

    /**
     * Semaphore properties.
     *
     * @param lease Time after which permits expire if their holder crashes or cannot reach the store. From 100ms to
     *     365d.
     */
    public record Semaphore(@DefaultValue("30s") Duration lease) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Semaphore {
            requireLease("sync.semaphore.lease", lease);
        }
    }

    /**
     * Counter properties.
     *
     * @param lease Time after which the contribution of a crashed process to a leased counter expires. From 100ms to
     *     365d.
     */
    public record Counter(@DefaultValue("15s") Duration lease) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Counter {
            requireLease("sync.counter.lease", lease);
        }
    }

    /**
     * Election properties.
     *
     * @param lease Default time after which a leader is replaced if it crashes or cannot reach the store. From 100ms to
     *     365d.
     */
    public record Election(@DefaultValue("15s") Duration lease) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Election {
            requireLease("sync.election.lease", lease);
        }
    }

    /**
     * Service registry properties.
     *
     * @param lease Default time after which the registration of a crashed instance expires. From 100ms to 365d.
     */
    public record Registry(@DefaultValue("15s") Duration lease) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Registry {
            requireLease("sync.registry.lease", lease);
        }
    }

    /**
     * Listener properties.
     *
     * @param buffer Number of changes by which a listener with delivery EVERY may lag before it is reset. From 256 to
     *     1048576. If not set, a listener catches up from the node's memory budget and then from the store's log.
     */
    public record Listener(@Nullable Integer buffer) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Listener {
            if (buffer != null) {
                checkRange("sync.listener.buffer", buffer, 256, 1 << 20);
            }
        }
    }

    /**
     * JSON properties.
     *
     * @param mapperSettings Whether the stored values come from release 0.1.0, which omitted values by the default inclusion of the
     *     application's JsonMapper. A missing object is then read as null, instead of the initial value.
     * @param clientsChecked Whether the HTTP clients of an application with another JSON library have been checked. Clients with default
     *     converters use Jackson 3, on which distsync depends.
     */
    public record Json(boolean mapperSettings, boolean clientsChecked) {}

    /**
     * Health properties.
     *
     * @param downAfter Time that the store must be unreachable before the health status changes from DEGRADED to DOWN.
     *     From 0s to 1d.
     */
    public record Health(@DefaultValue("10s") Duration downAfter) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Health {
            checkRange("sync.health.down-after", downAfter, Duration.ZERO, Duration.ofDays(1));
        }
    }

    /**
     * Metrics properties.
     *
     * @param maxTopics Maximum number of topics with their own meters. Additional topics share the tag value "other".
     *     Also limits the number of services and jobs with meters. From 0 to 10000.
     */
    public record Metrics(@DefaultValue("100") int maxTopics) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Metrics {
            checkRange("sync.metrics.max-topics", maxTopics, 0, 10_000);
        }
    }

    /**
     * Observation properties.
     *
     * @param enabled Whether to observe calls, commits and listeners. Enabled by default if a tracer is present.
     */
    public record Observation(@Nullable Boolean enabled) {}

    /**
     * Redis properties.
     *
     * @param replicas Number of Redis replicas that must confirm a commit before it is acknowledged. Defaults to one while
     *     the primary lists one as online. From 0 (never wait) to 100.
     * @param replicaTimeout Time to wait for Redis replicas to confirm a commit. An unconfirmed commit is retried, and
     *     its outcome is reported as unknown if no retry succeeds. From 1ms to sync.heartbeat.
     * @param startTimeout Maximum time to wait at startup for the first connection. The wait ends early if Redis is
     *     unreachable or silent, and the application starts anyway. From 0s (no wait and no warm-up) to 5m.
     * @param sharded Whether the one address of Redis leads to several shards, so that the keys of a script must share a slot.
     *     Requires sync.redis.allow-undetected-failovers.
     * @param allowUndetectedFailovers Whether to accept a Redis that hides its restarts and failovers. If it loses writes, a lock
     *     can then end early, a fencing token can repeat, and an evicted cache entry can return.
     * @param allowEviction Whether to accept a Redis with maxmemory and an allkeys policy, which can evict any state or lock.
     */
    public record Redis(
            @Nullable Integer replicas,
            @DefaultValue("500ms") Duration replicaTimeout,
            @DefaultValue("30s") Duration startTimeout,
            @DefaultValue("false") boolean sharded,
            @DefaultValue("false") boolean allowUndetectedFailovers,
            @DefaultValue("false") boolean allowEviction) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Redis {
            checkRange("sync.redis.replicas", replicas == null ? 0 : replicas, 0, 100);
            checkRange("sync.redis.replica-timeout", replicaTimeout, Duration.ofMillis(1), Duration.ofMinutes(1));
            checkRange("sync.redis.start-timeout", startTimeout, Duration.ZERO, Duration.ofMinutes(5));
            if (sharded && !allowUndetectedFailovers) {
                throw new InvalidSyncPropertyException(
                        "sync.redis.allow-undetected-failovers",
                        "false",
                        "must be true with sync.redis.sharded (one address hides the failovers of its shards; if a shard loses"
                                + " writes, a lock can end early and a fencing token can repeat)");
            }
        }
    }

    /**
     * Kafka properties.
     *
     * @param createTopics Whether to create missing Kafka topics and to raise message size limits that are too low for
     *     the maximum payload. When disabled, such topics fail startup.
     * @param partitions Number of partitions with which the shared Kafka topic is created. From 1 to 10000.
     * @param replicationFactor Replication factor of created Kafka topics, or 0 for the broker default. From 0 to
     *     32767.
     * @param retention Retention time of created Kafka topics. If not set, the broker default applies. From 1ms to
     *     36500d.
     * @param topics Topics that get a dedicated Kafka topic, in addition to the topics declared by beans and
     *     annotations. Must be the same on every node.
     * @param brokerWait Maximum time that a commit waits for its broadcast before it is acknowledged. The commit is
     *     applied in any case. From 0s (no wait) to 5m, and less than sync.timeout.
     * @param startTimeout Time to wait at startup for the validation of Kafka topics. An unusable topic fails startup.
     *     If no broker responds in time, the application starts anyway. From 0s (skip the check) to 5m.
     * @param outboxLimit Memory in Redis for the commits that Kafka has not confirmed, per hash slot. With maxmemory, the outbox also
     *     stays within what Redis can spare. A full outbox drops commits. Use the same value on every node. From 1MB to 1TB.
     * @param properties Kafka client properties for the producer, the consumer and the admin client of distsync. They
     *     override the settings of the application and the defaults of distsync.
     */
    public record Kafka(
            @DefaultValue("true") boolean createTopics,
            @DefaultValue("6") int partitions,
            @DefaultValue("0") int replicationFactor,
            @Nullable Duration retention,
            @DefaultValue Set<String> topics,
            @DefaultValue("0s") Duration brokerWait,
            @DefaultValue("5s") Duration startTimeout,
            @DefaultValue("128MB") DataSize outboxLimit,
            @DefaultValue Map<String, String> properties) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Kafka {
            properties = Map.copyOf(properties);
            checkRange("sync.kafka.partitions", partitions, 1, 10_000);
            checkRange("sync.kafka.replication-factor", replicationFactor, 0, Short.MAX_VALUE);
            if (retention != null) {
                checkRange("sync.kafka.retention", retention, Duration.ofMillis(1), Duration.ofDays(36_500));
            }
            topics = Set.copyOf(topics);
            topics.forEach(Kafka::requireTopic);
            checkRange("sync.kafka.broker-wait", brokerWait, Duration.ZERO, Duration.ofMinutes(5));
            checkRange("sync.kafka.start-timeout", startTimeout, Duration.ZERO, Duration.ofMinutes(5));
            if (outboxLimit.toMegabytes() < 1 || outboxLimit.compareTo(DataSize.ofTerabytes(1)) > 0) {
                throw new InvalidSyncPropertyException(
                        "sync.kafka.outbox-limit", outboxLimit, "must be from 1MB to 1TB");
            }
        }

        /** Omits the values of the client properties, which may be passwords. */
        @Override
        public String toString() {
            return "Kafka[createTopics=" + createTopics + ", partitions=" + partitions + ", replicationFactor="
                    + replicationFactor + ", retention=" + retention + ", topics=" + topics + ", brokerWait="
                    + brokerWait + ", startTimeout=" + startTimeout + ", outboxLimit=" + outboxLimit + ", properties="
                    + properties.keySet() + "]";
        }

        private static void requireTopic(String name) {
            try {
                Limits.checkTopic(name);
            } catch (IllegalArgumentException e) {
                throw new InvalidSyncPropertyException(
                        "sync.kafka.topics",
                        name,
                        "must contain only valid topic names (1 to 200 characters of A-Z a-z 0-9 . _ - : /)");
            }
        }
    }

    /**
     * Circuit breaker properties. The breaker requires resilience4j-circuitbreaker on the class path and is not used in
     * local mode.
     *
     * @param enabled Whether calls fail immediately during a prolonged outage of the store.
     * @param openAfter Time without any response from the store after which the circuit opens. Defaults to
     *     sync.timeout. From 0s to 1d.
     */
    public record CircuitBreaker(
            @DefaultValue("true") boolean enabled, @Nullable Duration openAfter) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public CircuitBreaker {
            if (openAfter != null) {
                checkRange("sync.circuit-breaker.open-after", openAfter, Duration.ZERO, Duration.ofDays(1));
            }
        }
    }

    private static void requirePrefix(String prefix) {
        String property = "sync.prefix";
        if (prefix.length() > MAX_PREFIX_LENGTH) {
            throw new InvalidSyncPropertyException(
                    property, prefix, "must have at most " + MAX_PREFIX_LENGTH + " characters");
        }
        if (!prefix.isEmpty()) {
            try {
                Limits.checkTopic(prefix);
            } catch (IllegalArgumentException e) {
                throw new InvalidSyncPropertyException(
                        property, prefix, "must contain only the characters A-Z a-z 0-9 . _ - : /");
            }
        }
    }

    private static void requireLease(String property, Duration value) {
        checkRange(property, value, LeaseKeeper.SHORTEST_LEASE, Limits.MAX_LEASE);
    }

    private static void requireAtLeast(String property, long value, long min) {
        if (value < min) {
            throw new InvalidSyncPropertyException(property, value, "must be at least " + min);
        }
    }
}
