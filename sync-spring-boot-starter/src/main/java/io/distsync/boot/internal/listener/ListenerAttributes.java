package io.distsync.boot.internal.listener;

import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.injection.TopicCatalog;
import io.distsync.version.Limits;
import java.util.Objects;
import org.springframework.util.StringValueResolver;

/** The resolved textual attributes of a {@link SyncListener} method. An empty text selects the default. */
record ListenerAttributes(String topic, String prefix, String id, String errorHandler, boolean autoStartup) {

    /** Resolves the attributes, and runs the checks that need no beans. */
    static ListenerAttributes of(SyncListener annotation, ListenerSignature signature, StringValueResolver values) {
        String location = signature.toString();
        return new ListenerAttributes(
                resolve(annotation.topic(), "topic", location, values),
                checkPrefix(resolve(annotation.prefix(), "prefix", location, values), signature),
                resolve(annotation.id(), "id", location, values),
                resolve(annotation.errorHandler(), "errorHandler", location, values),
                parseAutoStartup(resolve(annotation.autoStartup(), "autoStartup", location, values), location));
    }

    /** Returns the topic, and records its use in the catalog. */
    Topic<?> topicIn(TopicCatalog topics, ListenerSignature signature) {
        String place = "@SyncListener method " + signature;
        Topic<?> found = topic.isEmpty()
                ? topics.ofType(signature.stateType(), null, place, "or set the topic attribute of @SyncListener.")
                : topics.named(topic, signature.stateType(), place);
        if (signature.isForMap() && !found.options().logPayloads()) {
            throw ListenerCheck.invalid(
                    signature.toString(),
                    "cannot receive values, because topic '" + found.name() + "' logs keys only.",
                    "Remove withKeysOnlyLog() from the topic, or use SyncMap.follow.");
        }
        return found;
    }

    SyncConfigurationException unknownErrorHandler(String location) {
        return ListenerCheck.invalid(
                location,
                "names the error handler '" + errorHandler + "', which is not a bean of type SyncListenerErrorHandler.",
                "Define the bean, or use the errorHandling attribute.");
    }

    private static String checkPrefix(String prefix, ListenerSignature signature) {
        if (!signature.isForMap() && !prefix.isEmpty()) {
            throw ListenerCheck.invalid(
                    signature.toString(),
                    "has a prefix, but no key.",
                    "To listen to a map, declare " + ListenerSignature.MAP_PARAMETERS + ".");
        }
        if (prefix.length() > Limits.MAX_KEY_LENGTH) {
            throw ListenerCheck.invalid(
                    signature.toString(),
                    "has a prefix of " + prefix.length() + " characters, but a key has at most " + Limits.MAX_KEY_LENGTH
                            + ".",
                    "Shorten the prefix.");
        }
        return prefix;
    }

    private static boolean parseAutoStartup(String value, String location) {
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw ListenerCheck.invalid(
                    location, "has autoStartup = '" + value + "'.", "Set autoStartup to true or false.");
        }
        return Boolean.parseBoolean(value);
    }

    private static String resolve(String text, String attribute, String location, StringValueResolver values) {
        try {
            return Objects.requireNonNullElse(values.resolveStringValue(text), "");
        } catch (RuntimeException e) {
            throw ListenerCheck.invalid(
                    location,
                    "has " + attribute + " = '" + text + "', which cannot be resolved: " + e.getMessage(),
                    "Define the referenced property or bean, or add a default as in ${name:default}.");
        }
    }
}
