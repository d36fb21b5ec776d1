package io.distsync.boot.autoconfigure;

import io.distsync.version.Limits;

/** Thrown when a topic declaration is invalid, missing or ambiguous. */
public final class InvalidSyncTopicException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the problem and the action that corrects it. */
    public InvalidSyncTopicException(String description, String action) {
        super(description, action);
    }

    /**
     * Validates a topic name and returns it.
     *
     * @param place the location of the name, such as "@SyncTopic on com.example.AppState"
     */
    public static String check(String name, String place) {
        try {
            return Limits.checkTopic(name);
        } catch (IllegalArgumentException e) {
            throw new InvalidSyncTopicException(
                    "Invalid topic name in " + place + ": " + e.getMessage(),
                    "Change the name: 1 to 200 characters of A-Z a-z 0-9 . _ - : /");
        }
    }

    /** Creates an exception for a state type that has no topic. */
    public static InvalidSyncTopicException unnamed(String place, String type, String remedy) {
        return new InvalidSyncTopicException(
                "Cannot determine the topic for " + place + ": the type " + type + " has no @SyncTopic annotation.",
                "Annotate " + type + " with @SyncTopic(\"a-name\"), " + remedy);
    }

    /** Creates an exception for a declaration whose state type cannot be resolved. */
    public static InvalidSyncTopicException untyped(String place) {
        return new InvalidSyncTopicException(
                "Cannot determine the topic for " + place + ": the state type cannot be resolved.",
                "Declare the state type, as in DistributedSync<AppState> or Versioned<AppState>.");
    }

    /** Creates an exception for a topic definition that the service rejected. */
    public static InvalidSyncTopicException refused(String place, IllegalArgumentException cause) {
        InvalidSyncTopicException failure = new InvalidSyncTopicException(
                "The topic of " + place + " cannot be opened: " + cause.getMessage(),
                "Use the same topic definition everywhere, preferably a single Topic bean.");
        failure.initCause(cause);
        return failure;
    }
}
