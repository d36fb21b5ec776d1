package io.distsync.boot.autoconfigure;

/** Base class for configuration errors that fail startup. Each exception includes a corrective action. */
public abstract sealed class SyncConfigurationException extends RuntimeException
        permits BeanNameClashException,
                ClientLibraryMissingException,
                InvalidSyncListenerException,
                InvalidSyncMethodException,
                InvalidSyncPropertyException,
                InvalidSyncTopicException,
                KafkaTopicRefusedException,
                RaftConfigurationException,
                TopicTypeMismatchException,
                UnsuitableKafkaConnectionException,
                UnsuitableRedisConnectionException,
                UnsupportedSpringBootException {

    private static final long serialVersionUID = 1L;

    private final String action;

    SyncConfigurationException(String description, String action) {
        super(description);
        this.action = action;
    }

    /** Returns the action that corrects the error. */
    public final String action() {
        return action;
    }
}
