package io.distsync.backend.redis.internal.script;

import io.distsync.version.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the previous version for each change of a commit. The store supplies that version for the first change of each
 * entry. Later changes of the same entry follow from the commit itself.
 */
final class Predecessors {

    private final Supplier<Version> storedVersions;
    private @Nullable String firstKey;
    private Version firstVersion = Version.ABSENT;
    private @Nullable Map<String, Version> others;

    Predecessors(Supplier<Version> storedVersions) {
        this.storedVersions = storedVersions;
    }

    /**
     * Records the new version of an entry and returns its previous version. Most commits change one entry and need no
     * map.
     */
    Version replacedBy(String key, Version version) {
        if (firstKey == null) {
            firstKey = key;
            firstVersion = version;
            return storedVersions.get();
        }
        if (firstKey.equals(key)) {
            Version before = firstVersion;
            firstVersion = version;
            return before;
        }
        Map<String, Version> versions = others;
        if (versions == null) {
            versions = new HashMap<>();
            others = versions;
        }
        Version before = versions.put(key, version);
        return before == null ? storedVersions.get() : before;
    }
}
