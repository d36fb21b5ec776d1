package io.distsync.config;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Collects one atomic change of a document. The change starts from the current values, or from those of
 * {@linkplain #rollBackTo an earlier version}, then removes keys, and then sets keys. It is not thread-safe.
 */
public final class ConfigChange {

    private final String profile;
    private final long expectedVersion;
    private final Map<String, String> assigned = new LinkedHashMap<>();
    private final Set<String> removed = new HashSet<>();
    private final List<Consumer<DocumentEditor>> assignments = new ArrayList<>();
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

    /**
     * Adds or replaces a property. The key {@code hosts[1]} changes one element of a list, and the key {@code hosts}
     * replaces the whole list.
     */
    public ConfigChange set(String key, String value) {
        assign(key, value);
        assignments.add(editor -> editor.set(key, value));
        return this;
    }

    /**
     * Adds or replaces the properties of a file. If the keys include a list from {@code [0]} on, that list replaces the
     * stored one. Use {@link #set} to change a single element.
     */
    public ConfigChange setAll(Map<String, String> values) {
        Map<String, String> file = new LinkedHashMap<>(values);
        file.forEach(this::assign);
        assignments.add(editor -> editor.setAll(file));
        return this;
    }

    private void assign(String key, String value) {
        assigned.put(ConfigLimits.checkKey(key), Objects.requireNonNull(value, "value"));
    }

    /**
     * Removes a property if it exists. The name of a list removes all its elements. In a Spring application, the name of
     * a map or of nested properties also removes all their keys.
     *
     * @throws IllegalArgumentException if the change would remove more than 10,000 names
     */
    public ConfigChange remove(String key) {
        if (removed.size() == ConfigLimits.MAX_KEYS && !removed.contains(key)) {
            throw new IllegalArgumentException("a change may remove at most " + ConfigLimits.MAX_KEYS + " keys");
        }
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
     * documents or to store keys for the next release. Each node still validates the result before it uses it.
     */
    public ConfigChange force() {
        forced = true;
        return this;
    }

    /** Returns the keys that this change sets. */
    public Set<String> assignedKeys() {
        return Collections.unmodifiableSet(assigned.keySet());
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
        assigned.forEach((key, value) -> {
            if (forced) {
                policy.checkForcedKey(key);
            } else {
                policy.checkKey(key);
            }
            String other = spellings.put(policy.path(key), key);
            if (other != null && !value.equals(assigned.get(other))) {
                throw new InvalidConfigException(List.of("'" + other + "' and '" + key + "' name the same property"));
            }
        });
    }

    /** Computes the next version from the document of the {@linkplain #baseVersion() base version}. */
    ConfigDocument applyTo(ConfigDocument base, ConfigPolicy policy, Instant now) {
        DocumentEditor editor = new DocumentEditor(base.values(), policy);
        removed.forEach(editor::remove);
        assignments.forEach(assignment -> assignment.accept(editor));
        Map<String, String> values = editor.values();
        ConfigLimits.checkSize(values);
        checkDistinguishable(values.keySet(), policy);
        return new ConfigDocument(profile, expectedVersion + 1, values, author, reason, now);
    }

    private void checkDistinguishable(Set<String> keys, ConfigPolicy policy) {
        Map<Object, String> spellings = new HashMap<>();
        for (String key : keys) {
            String other = spellings.put(policy.identity(key), key);
            if (other != null && (assigned.containsKey(key) || assigned.containsKey(other))) {
                throw new InvalidConfigException(List.of("the application cannot tell '" + other + "' from '" + key
                        + "'; remove one of them, or put the key of a map in brackets, as in labels[rack-1]"));
            }
        }
    }
}
