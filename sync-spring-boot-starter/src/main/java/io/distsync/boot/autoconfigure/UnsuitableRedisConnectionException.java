package io.distsync.boot.autoconfigure;

import java.util.List;

/** Thrown in Redis or Kafka mode when the application's Redis configuration is missing, ambiguous or unsupported. */
public final class UnsuitableRedisConnectionException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    private static final String REDIS_BUILDER_EXAMPLE = "RedisSyncBackend.builder(RedisURI.create(\"redis://host\"))";
    private static final String TOPOLOGY_ACTION =
            "Point the connection factory to a single server (spring.data.redis.host or .url), to "
                    + "sentinels (.sentinel.*) or to a cluster (.cluster.*); or, to keep the factory unchanged, ";

    private UnsuitableRedisConnectionException(SyncMode mode, String description, String action) {
        super("sync.mode is '" + mode + "', but " + description, action + customBackendAction(mode));
    }

    static UnsuitableRedisConnectionException masterReplica(SyncMode mode) {
        return new UnsuitableRedisConnectionException(
                mode,
                "the application's connection factory has a static master/replica configuration, which "
                        + "cannot identify the master after a failover.",
                TOPOLOGY_ACTION);
    }

    /** @param others the names and types of the connection factories that do not use Lettuce */
    static UnsuitableRedisConnectionException noLettuce(SyncMode mode, List<String> others) {
        String description = "there is no bean of type LettuceConnectionFactory";
        return others.isEmpty()
                ? new UnsuitableRedisConnectionException(
                        mode,
                        description + ".",
                        "Do not exclude DataRedisAutoConfiguration, or define a LettuceConnectionFactory; or ")
                : new UnsuitableRedisConnectionException(
                        mode,
                        description + ", only " + String.join(" and ", others) + ".",
                        "Use Lettuce, Spring Boot's default client: remove spring.data.redis.client-type and other "
                                + "connection factories; or, to keep them, ");
    }

    /** @param names the bean names of the factories */
    static UnsuitableRedisConnectionException ambiguous(SyncMode mode, List<String> names) {
        return new UnsuitableRedisConnectionException(
                mode,
                "there are several beans of type LettuceConnectionFactory: " + String.join(", ", names) + ".",
                "Mark the bean that distsync should use as @Primary; or ");
    }

    private static String customBackendAction(SyncMode mode) {
        return "define a bean of type io.distsync.backend.SyncBackend, such as "
                + (mode == SyncMode.KAFKA
                        ? "KafkaSyncBackend.builder(" + REDIS_BUILDER_EXAMPLE + ", settings).build()."
                        : REDIS_BUILDER_EXAMPLE + ".build().");
    }
}
