package io.distsync.boot.autoconfigure;

/** Thrown in Redis or Kafka mode when the application's Redis configuration is missing, ambiguous or unsupported. */
public final class UnsuitableRedisConnectionException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the problem and the action that corrects it. */
    public UnsuitableRedisConnectionException(String description, String action) {
        super(description, action);
    }
}
