package io.distsync.boot.autoconfigure;

import java.util.List;

/** Thrown in Kafka mode when the application's Kafka configuration is missing, ambiguous or invalid. */
public final class UnsuitableKafkaConnectionException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    private static final String CUSTOM_BACKEND_ACTION = "define a bean of type io.distsync.backend.SyncBackend, such as"
            + " KafkaSyncBackend.builder(RedisSyncBackend.builder(RedisURI.create(\"redis://host\")), settings).build().";

    private UnsuitableKafkaConnectionException(String description, String action) {
        super("sync.mode is 'kafka', but " + description, action);
    }

    /** @param type the type of the bean that provides the settings */
    static UnsuitableKafkaConnectionException missing(Class<?> type) {
        return new UnsuitableKafkaConnectionException(
                "there is no bean of type " + type.getSimpleName() + ".",
                "Do not exclude KafkaAutoConfiguration, or define a " + type.getSimpleName() + "; or "
                        + CUSTOM_BACKEND_ACTION);
    }

    /** @param names the names of the matching beans */
    static UnsuitableKafkaConnectionException ambiguous(Class<?> type, List<String> names) {
        return new UnsuitableKafkaConnectionException(
                "there are several beans of type " + type.getSimpleName() + ": " + String.join(", ", names) + ".",
                "Mark the bean that distsync should use as @Primary; or " + CUSTOM_BACKEND_ACTION);
    }

    /** @param implementation the class that does not expose its settings */
    static UnsuitableKafkaConnectionException settingsUnavailable(Class<?> type, Class<?> implementation) {
        return new UnsuitableKafkaConnectionException(
                "the bean of type " + type.getSimpleName() + " does not expose its settings: "
                        + implementation.getName() + ".getConfigurationProperties() is empty or unsupported.",
                "Implement that method, or use Spring Kafka's default implementation; or " + CUSTOM_BACKEND_ACTION);
    }

    /** Creates an exception for settings that the Kafka clients rejected. */
    static UnsuitableKafkaConnectionException rejected(RuntimeException cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        UnsuitableKafkaConnectionException failure = new UnsuitableKafkaConnectionException(
                "the Kafka clients rejected the application's settings: " + root.getMessage(),
                "Change the setting, most likely one of spring.kafka.*; or " + CUSTOM_BACKEND_ACTION);
        failure.initCause(cause);
        return failure;
    }
}
