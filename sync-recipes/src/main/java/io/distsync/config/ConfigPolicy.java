package io.distsync.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/**
 * The rules that a writer applies before it commits. The defaults accept everything. The methods run on the writing
 * threads, possibly more than once for a change.
 */
public interface ConfigPolicy {

    /** Throws {@link InvalidConfigException} if a change must not set this key. */
    default void checkKey(String key) {}

    /** Replaces {@link #checkKey} for a {@linkplain ConfigChange#force forced} change. By default, it calls that method. */
    default void checkForcedKey(String key) {
        checkKey(key);
    }

    /**
     * Returns a value that is equal for all keys that the application cannot tell apart. Setting such a key removes the
     * others if they have the same {@link #path}, and is rejected otherwise.
     */
    default Object identity(String key) {
        return key;
    }

    /**
     * Returns the steps from the root of a document to a key. An {@link Integer} is the index of a list, and any other
     * object names a property. By default, a key is split around each index, such as {@code [0]}, and the
     * {@link #identity} of the key up to that point names each other part.
     */
    default List<Object> path(String key) {
        List<Object> path = new ArrayList<>();
        int end = 0;
        for (Matcher index = DocumentEditor.INDEX.matcher(key); index.find(); end = index.end()) {
            if (index.start() > end) {
                path.add(List.of(identity(key.substring(0, index.start()))));
            }
            path.add(Integer.valueOf(index.group(1)));
        }
        if (end < key.length()) {
            path.add(List.of(identity(key))); // The list prevents a numeric identity from counting as an index.
        }
        return path;
    }

    /** Returns the profiles to validate together with a changed profile, in ascending precedence and including it. */
    default List<String> profilesWith(String profile) {
        return List.of(profile);
    }

    /** Throws {@link InvalidConfigException} if the application could not use these documents. */
    default void validate(ConfigSnapshot candidate) {}

    /** Returns the keys of the profile's document that another source overrides, each with the name of that source. */
    default Map<String, String> overridden(String profile, ConfigSnapshot candidate) {
        return Map.of();
    }
}
