package io.distsync.internal.recipe.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The description that a node publishes of itself. All names are part of the stored format.
 *
 * @param sinceMillis the start of the node, by its own clock
 * @param config its live configuration, or {@code null} if it has none
 * @param caches its open caches, by name
 * @param problems the problems that only the node can observe, by kind and id, or {@code null} if it has none
 */
public record StoredNode(
        String name,
        String host,
        String application,
        String release,
        String mode,
        long sinceMillis,
        @Nullable ConfigUse config,
        Map<String, CacheUse> caches,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, Map<String, String>> problems) {

    private static final int MAX_PROBLEMS = 50;

    /** A part of a node that adds to its description. It answers from memory. */
    @FunctionalInterface
    public interface Contributor {

        /** Returns the description with the current facts of this part. */
        StoredNode addTo(StoredNode node);
    }

    /**
     * The state of a node's live configuration. It omits the reasons of a rejection, because they may quote values.
     *
     * @param application the name under which the documents are stored
     * @param versions the version in use, for each profile
     * @param rejected the newer versions that the node does not use, for each profile
     * @param current whether the node receives changes
     */
    public record ConfigUse(
            String application, Map<String, Long> versions, Map<String, Long> rejected, boolean current) {}

    /**
     * The state of a cache on a node.
     *
     * @param separateStore whether the cache uses another store than the topics do
     */
    public record CacheUse(String mode, long settlingMillis, boolean separateStore) {}

    /** Returns a copy with the given configuration. */
    public StoredNode withConfig(ConfigUse value) {
        return new StoredNode(name, host, application, release, mode, sinceMillis, value, caches, problems);
    }

    /** Returns a copy with the given caches. */
    public StoredNode withCaches(Map<String, CacheUse> value) {
        return new StoredNode(name, host, application, release, mode, sinceMillis, config, value, problems);
    }

    /** Returns a copy with the problems of a kind, by id. They must contain no values, and no times, because each new text is a commit. */
    public StoredNode withProblems(String kind, Map<String, String> byId) {
        if (byId.isEmpty()) {
            return this;
        }
        Map<String, Map<String, String>> all = new TreeMap<>(problems == null ? Map.of() : problems);
        all.put(
                kind,
                byId.entrySet().stream()
                        .limit(MAX_PROBLEMS)
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        return new StoredNode(name, host, application, release, mode, sinceMillis, config, caches, all);
    }
}
