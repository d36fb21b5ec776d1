package io.distsync.boot.autoconfigure;

/** Thrown in Kafka mode when the application's Kafka configuration is missing, ambiguous or invalid. */
public final class UnsuitableKafkaConnectionException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the problem and the action that corrects it. */
    public UnsuitableKafkaConnectionException(String description, String action) {
        super(description, action);
    }
}
