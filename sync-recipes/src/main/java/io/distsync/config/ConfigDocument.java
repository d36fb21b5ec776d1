package io.distsync.config;

import io.distsync.internal.message.Text;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * One version of the properties of a profile. {@link #toString()} omits the values, because they may be secret.
 *
 * @param version increases by one with each change of this profile; 0 if the document was never written
 * @param values the properties, in the order in which they were added
 * @param author the author of this version, or an empty string
 * @param reason the reason for this version, or an empty string
 * @param time the time of the change by the writer's clock
 */
public record ConfigDocument(
        String profile, long version, Map<String, String> values, String author, String reason, Instant time) {

    /** The profile whose document applies to every node of an application. */
    public static final String DEFAULT_PROFILE = "default";

    public ConfigDocument {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    /** Returns version 0 of a profile, which has no values. */
    public static ConfigDocument empty(String profile) {
        return new ConfigDocument(profile, 0, Map.of(), "", "", Instant.EPOCH);
    }

    /** Returns the sorted keys that only one of the two documents has, or whose values differ. */
    public Set<String> changedKeys(ConfigDocument other) {
        Set<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(other.values.keySet());
        keys.removeIf(key -> Objects.equals(values.get(key), other.values.get(key)));
        return keys;
    }

    @Override
    public String toString() {
        return Text.printable(profile) + " version " + version;
    }
}
