package io.distsync.config;

import io.distsync.internal.message.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The documents of several profiles at one point in time.
 *
 * @param documents the documents in ascending precedence, starting with the default profile
 */
public record ConfigSnapshot(List<ConfigDocument> documents) {

    public ConfigSnapshot {
        documents = List.copyOf(documents);
    }

    /** Returns version 0 of the default profile and of the given profiles. */
    public static ConfigSnapshot empty(List<String> profiles) {
        return new ConfigSnapshot(
                withDefault(profiles).stream().map(ConfigDocument::empty).toList());
    }

    /** Returns the default profile, followed by the other distinct profiles. */
    static List<String> withDefault(List<String> profiles) {
        Set<String> all = new LinkedHashSet<>();
        all.add(ConfigDocument.DEFAULT_PROFILE);
        profiles.forEach(profile -> all.add(ConfigLimits.checkProfile(profile)));
        return List.copyOf(all);
    }

    /** Returns the profiles in ascending precedence. */
    public List<String> profiles() {
        return documents.stream().map(ConfigDocument::profile).toList();
    }

    /**
     * Returns the document of a profile.
     *
     * @throws IllegalArgumentException if this snapshot does not include the profile
     */
    public ConfigDocument document(String profile) {
        for (ConfigDocument document : documents) {
            if (document.profile().equals(profile)) {
                return document;
            }
        }
        throw new IllegalArgumentException("profile '" + Text.quote(profile) + "' is not part of " + this);
    }

    /** Merges the documents. A later profile overrides an earlier one. */
    public Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        documents.forEach(document -> values.putAll(document.values()));
        return values;
    }

    ConfigSnapshot with(ConfigDocument replacement) {
        List<ConfigDocument> replaced = new ArrayList<>(documents);
        replaced.replaceAll(document -> document.profile().equals(replacement.profile()) ? replacement : document);
        return new ConfigSnapshot(replaced);
    }

    /** Returns whether any document has a lower version than in the other snapshot. */
    boolean isBehind(ConfigSnapshot other) {
        for (ConfigDocument known : other.documents) {
            if (document(known.profile()).version() < known.version()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return documents.toString();
    }
}
