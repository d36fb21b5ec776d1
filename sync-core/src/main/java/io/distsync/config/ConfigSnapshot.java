package io.distsync.config;

import io.distsync.log.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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
        return new ConfigSnapshot(Stream.concat(Stream.of(ConfigDocument.DEFAULT_PROFILE), profiles.stream())
                .distinct()
                .map(ConfigLimits::checkProfile)
                .map(ConfigDocument::empty)
                .toList());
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
        return documents.stream()
                .filter(document -> document.profile().equals(profile))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("profile '" + Text.quote(profile) + "' is not part of " + this));
    }

    /** Merges the documents. A later profile overrides an earlier one. */
    public Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        documents.forEach(document -> values.putAll(document.values()));
        return values;
    }

    ConfigSnapshot with(ConfigDocument replacement) {
        return new ConfigSnapshot(documents.stream()
                .map(document -> document.profile().equals(replacement.profile()) ? replacement : document)
                .toList());
    }

    @Override
    public String toString() {
        return documents.toString();
    }
}
