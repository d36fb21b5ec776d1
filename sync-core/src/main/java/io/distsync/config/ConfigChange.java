package io.distsync.config;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects one atomic change of a document. The change starts from the current values, or from those of
 * {@linkplain #rollBackTo an earlier version}, then removes keys, and then sets keys. It is not thread-safe.
 */
public final class ConfigChange {

    private final String profile;
    private final long expectedVersion;
    private final Map<String, String> assigned = new LinkedHashMap<>();
    private final Set<String> removed = new HashSet<>();
    private long baseVersion;
    private String author = "";
    private String reason = "";
    private boolean forced;

    private ConfigChange(String profile, long expectedVersion) {
        this.profile = ConfigLimits.checkProfile(profile);
        this.expectedVersion = ConfigLimits.checkVersion(expectedVersion);
        this.baseVersion = expectedVersion;
    }

    /** Starts a change that applies only if the profile has this version. A new profile has version 0. */
    public static ConfigChange of(String profile, long expectedVersion) {
        return new ConfigChange(profile, expectedVersion);
    }

    /** Starts a change that applies only if the document is still current. */
    public static ConfigChange of(ConfigDocument current) {
        return of(current.profile(), current.version());
    }

    /** Adds or replaces a property. */
    public ConfigChange set(String key, String value) {
        assigned.put(ConfigLimits.checkKey(key), Objects.requireNonNull(value, "value"));
        return this;
    }

    /** Adds or replaces several properties. */
    public ConfigChange setAll(Map<String, String> values) {
        values.forEach(this::set);
        return this;
    }

    /** Removes a property, if it exists. */
    public ConfigChange remove(String key) {
        removed.add(ConfigLimits.checkKey(key));
        return this;
    }

    /** Starts from an empty document, so that only the keys of this change remain. */
    public ConfigChange clear() {
        return rollBackTo(0);
    }

    /** Starts from the values of an earlier version. The result is a new version. */
    public ConfigChange rollBackTo(long version) {
        if (ConfigLimits.checkVersion(version) > expectedVersion) {
            throw new IllegalArgumentException("the version to restore must be at most the expected version "
                    + expectedVersion + ", but is " + version);
        }
        baseVersion = version;
        return this;
    }

    /** Sets the author for the history: up to 1,024 characters. */
    public ConfigChange author(String value) {
        author = ConfigLimits.checkLength("an author", value, 0, ConfigLimits.MAX_TEXT_LENGTH);
        return this;
    }

    /** Sets the reason for the history: up to 1,024 characters. */
    public ConfigChange reason(String value) {
        reason = ConfigLimits.checkLength("a reason", value, 0, ConfigLimits.MAX_TEXT_LENGTH);
        return this;
    }

    /**
     * Skips the writer's {@linkplain ConfigPolicy#validate validation}, for example to repair the first of two invalid
     * documents. Each node still validates the result before it uses it.
     */
    public ConfigChange force() {
        forced = true;
        return this;
    }

    String profile() {
        return profile;
    }

    long expectedVersion() {
        return expectedVersion;
    }

    long baseVersion() {
        return baseVersion;
    }

    boolean isForced() {
        return forced;
    }

    /** Performs the checks that need no stored data. */
    void check(ConfigPolicy policy) {
        ConfigLimits.checkSize(assigned);
        Map<Object, String> spellings = new HashMap<>();
        for (String key : assigned.keySet()) {
            policy.checkKey(key);
            String other = spellings.put(policy.identity(key), key);
            if (other != null) {
                throw new InvalidConfigException(List.of("'" + other + "' and '" + key + "' name the same property"));
            }
        }
    }

    /** Computes the next version from the document of the {@linkplain #baseVersion() base version}. */
    ConfigDocument applyTo(ConfigDocument base, ConfigPolicy policy, Instant now) {
        Set<Object> replaced = Stream.concat(removed.stream(), assigned.keySet().stream())
                .map(policy::identity)
                .collect(Collectors.toSet());
        Map<String, String> values = new LinkedHashMap<>(base.values());
        values.keySet().removeIf(key -> !assigned.containsKey(key) && replaced.contains(policy.identity(key)));
        values.putAll(assigned);
        ConfigLimits.checkSize(values);
        return new ConfigDocument(profile, expectedVersion + 1, values, author, reason, now);
    }
}
