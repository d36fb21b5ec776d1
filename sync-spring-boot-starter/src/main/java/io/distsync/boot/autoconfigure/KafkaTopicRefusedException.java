package io.distsync.boot.autoconfigure;

/** Thrown when a Kafka topic is unusable or has settings that would lose changes. */
public final class KafkaTopicRefusedException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for a topic that failed validation.
     *
     * @param reason a description that names the Kafka topic and the setting
     */
    public KafkaTopicRefusedException(String reason) {
        super(
                "sync.mode is 'kafka', but a Kafka topic failed validation. " + reason
                        + (reason.endsWith(".") ? "" : "."),
                "If a topic does not exist, have it created. A node does that itself with the permission Create and "
                        + "sync.kafka.create-topics=true, which is the default. "
                        + "Change an unsuitable setting of a Kafka topic (kafka-configs.sh --alter --entity-type topics "
                        + "--entity-name <topic> --add-config <setting>=<value>); applications can keep running. Do "
                        + "not delete the topic, because a running client may recreate it with the broker defaults. "
                        + "If a permission is missing, grant it. Alternatively, change sync.prefix, which is part of every"
                        + " Kafka topic name.");
    }
}
