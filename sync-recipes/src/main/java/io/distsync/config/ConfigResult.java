package io.distsync.config;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The result of {@link SyncConfig#write}, or the result that {@link SyncConfig#dryRun} predicts. */
public sealed interface ConfigResult {

    /** Returns the new document, or the current document after a conflict. */
    ConfigDocument document();

    /** Returns whether the store has applied the change. */
    default boolean isApplied() {
        return this instanceof Applied;
    }

    /**
     * The store has applied the change.
     *
     * @param overridden the keys of the document that have no effect on the writing node, each with the name of the
     *     source that overrides it
     */
    record Applied(ConfigDocument document, Map<String, String> overridden) implements ConfigResult {

        public Applied {
            overridden = Collections.unmodifiableMap(new TreeMap<>(overridden));
        }
    }

    /** The change was not applied, because the document does not have the expected version. */
    record Conflict(ConfigDocument document) implements ConfigResult {}
}
