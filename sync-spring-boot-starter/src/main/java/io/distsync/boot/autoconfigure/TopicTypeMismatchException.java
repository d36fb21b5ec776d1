package io.distsync.boot.autoconfigure;

import java.lang.reflect.Type;

/** Thrown when one topic is used with two different types. */
public final class TopicTypeMismatchException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception that names both types and the places that use them. */
    public TopicTypeMismatchException(String topic, Type first, String firstPlace, Type second, String secondPlace) {
        super(
                "The topic '" + topic + "' is used with two types: " + first.getTypeName() + " (" + firstPlace
                        + ") and " + second.getTypeName() + " (" + secondPlace + ").",
                "Use one type for the topic, or use a separate topic for each type.");
    }
}
