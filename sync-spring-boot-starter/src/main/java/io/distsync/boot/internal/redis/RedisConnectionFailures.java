package io.distsync.boot.internal.redis;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.util.List;

/** Describes why the Redis configuration of the application is unsuitable, and how to correct it. */
final class RedisConnectionFailures {

    private static final String REDIS_BUILDER_EXAMPLE = "RedisSyncBackend.builder(RedisURI.create(\"redis://host\"))";
    private static final String TOPOLOGY_ACTION =
            "Point the connection factory to a single server (spring.data.redis.host or .url), to "
                    + "sentinels (.sentinel.*) or to a cluster (.cluster.*); or, to keep the factory unchanged, name another"
                    + " one in sync.redis.connection-factory, or ";

    private RedisConnectionFailures() {}

    static SyncConfigurationException masterReplica(String mode) {
        return failure(
                mode,
                "the application's connection factory has a static master/replica configuration, which "
                        + "cannot identify the master after a failover.",
                TOPOLOGY_ACTION);
    }

    static SyncConfigurationException noLettuce(String mode) {
        return failure(
                mode,
                "there is no bean of type LettuceConnectionFactory.",
                "Do not exclude DataRedisAutoConfiguration, or define a LettuceConnectionFactory; or ");
    }

    /** @param others the bean names of the connection factories that do not use Lettuce */
    static SyncConfigurationException noAddress(String mode, List<String> others) {
        return failure(
                mode,
                "spring.data.redis.* names no server, and distsync cannot take the address from the connection factory '"
                        + String.join("' or '", others) + "', which does not use Lettuce.",
                "Set spring.data.redis.url, .host, .sentinel.* or .cluster.*, with the credentials; or ");
    }

    /** @param names the bean names of the factories */
    static SyncConfigurationException ambiguous(String mode, List<String> names) {
        return failure(
                mode,
                "there are several beans of type LettuceConnectionFactory: " + String.join(", ", names) + ".",
                "Mark the bean that distsync should use as @Primary, or name it in sync.redis.connection-factory; or ");
    }

    private static String customBackendAction(String mode) {
        return "define a bean of type io.distsync.backend.SyncBackend, such as "
                + (mode.equals("kafka")
                        ? "KafkaSyncBackend.builder(" + REDIS_BUILDER_EXAMPLE + ", settings).build()."
                        : REDIS_BUILDER_EXAMPLE + ".build().");
    }

    private static SyncConfigurationException failure(String mode, String description, String action) {
        return new SyncConfigurationException(
                "sync.mode is '" + mode + "', but " + description, action + customBackendAction(mode));
    }
}
