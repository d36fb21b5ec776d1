package io.distsync.boot.internal.injection;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.version.Limits;
import java.lang.reflect.Type;

/** Describes why a topic declaration is invalid, missing or ambiguous, and how to correct it. */
public final class TopicFailures {

    private TopicFailures() {}

    /**
     * Validates a topic name and returns it.
     *
     * @param place the location of the name, such as "@SyncTopic on com.example.AppState"
     */
    public static String checkName(String name, String place) {
        try {
            return Limits.checkTopic(name);
        } catch (IllegalArgumentException e) {
            throw new SyncConfigurationException(
                    "Invalid topic name in " + place + ": " + e.getMessage(),
                    "Change the name: 1 to 200 characters of A-Z a-z 0-9 . _ - : /");
        }
    }

    /** Creates an exception for a state type that has no topic. */
    static SyncConfigurationException unnamed(String place, String type, String remedy) {
        return new SyncConfigurationException(
                "Cannot determine the topic for " + place + ": the type " + type + " has no @SyncTopic annotation.",
                "Annotate " + type + " with @SyncTopic(\"a-name\"), " + remedy);
    }

    /** Creates an exception for a declaration whose state type cannot be resolved. */
    static SyncConfigurationException untyped(String place) {
        return new SyncConfigurationException(
                "Cannot determine the topic for " + place + ": the state type cannot be resolved.",
                "Declare the state type, as in DistributedSync<AppState> or Versioned<AppState>.");
    }

    /** Creates an exception for a topic definition that the service rejected. */
    public static SyncConfigurationException refused(String place, IllegalArgumentException cause) {
        SyncConfigurationException failure = new SyncConfigurationException(
                "The topic of " + place + " cannot be opened: " + cause.getMessage(),
                "Use the same topic definition everywhere, preferably a single Topic bean.");
        failure.initCause(cause);
        return failure;
    }

    /** Creates an exception for a topic that is used with two types. */
    static SyncConfigurationException typeMismatch(
            String topic, Type first, String firstPlace, Type second, String secondPlace) {
        return new SyncConfigurationException(
                "The topic '" + topic + "' is used with two types: " + first.getTypeName() + " (" + firstPlace
                        + ") and " + second.getTypeName() + " (" + secondPlace + ").",
                "Use one type for the topic, or use a separate topic for each type.");
    }
}
