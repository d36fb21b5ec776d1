package io.distsync.boot.internal.kafka;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.util.List;

/** Describes why the Kafka configuration of the application is unsuitable, and how to correct it. */
final class KafkaConnectionFailures {

    private static final String CUSTOM_BACKEND_ACTION = "define a bean of type io.distsync.backend.SyncBackend, such as"
            + " KafkaSyncBackend.builder(RedisSyncBackend.builder(RedisURI.create(\"redis://host\")), settings).build().";

    private KafkaConnectionFailures() {}

    /** @param type the type of the bean that provides the settings */
    static SyncConfigurationException missing(Class<?> type) {
        return failure(
                "there is no bean of type " + type.getSimpleName() + ".",
                "Do not exclude KafkaAutoConfiguration, or define a " + type.getSimpleName() + "; or "
                        + CUSTOM_BACKEND_ACTION);
    }

    /** Creates an exception for beans that disagree about the given connection settings. */
    static SyncConfigurationException ambiguous(Class<?> type, List<String> names, List<String> conflicts) {
        return failure(
                "there are several beans of type " + type.getSimpleName() + ": " + String.join(", ", names)
                        + ". They differ in " + String.join(", ", conflicts) + ".",
                "Mark the bean that distsync should use as @Primary, or set these in sync.kafka.properties; or "
                        + CUSTOM_BACKEND_ACTION);
    }

    /** @param implementation the class that does not expose its settings */
    static SyncConfigurationException settingsUnavailable(Class<?> type, Class<?> implementation) {
        return failure(
                "the bean of type " + type.getSimpleName() + " does not expose its settings: "
                        + implementation.getName() + ".getConfigurationProperties() is empty or unsupported.",
                "Implement that method, or use Spring Kafka's default implementation; or " + CUSTOM_BACKEND_ACTION);
    }

    /** Creates an exception for settings that the Kafka clients rejected. */
    static SyncConfigurationException rejected(RuntimeException cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        SyncConfigurationException failure = failure(
                "the Kafka clients rejected the application's settings: " + root.getMessage(),
                "Change the setting, most likely one of spring.kafka.* or sync.kafka.properties; or "
                        + CUSTOM_BACKEND_ACTION);
        failure.initCause(cause);
        return failure;
    }

    private static SyncConfigurationException failure(String description, String action) {
        return new SyncConfigurationException("sync.mode is 'kafka', but " + description, action);
    }
}
