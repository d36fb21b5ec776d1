package io.distsync.config;

import java.util.List;
import java.util.Map;

/**
 * The rules that a writer applies before it commits. The defaults accept everything. The methods run on the writing
 * threads, possibly more than once for a change.
 */
public interface ConfigPolicy {

    /** Throws {@link InvalidConfigException} if a change must not set this key. */
    default void checkKey(String key) {}

    /** Returns a value that is equal for all spellings of a key. Setting one spelling removes the others. */
    default Object identity(String key) {
        return key;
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
