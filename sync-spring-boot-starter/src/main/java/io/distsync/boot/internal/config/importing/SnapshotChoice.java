package io.distsync.boot.internal.config.importing;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Decides which of the stored versions this node may start with. */
final class SnapshotChoice {

    static final String MAX_VERSIONS = "sync.config.max-versions";

    private final String application;
    private final List<String> profiles;
    private final Map<String, Long> maxVersions;
    private final boolean optional;

    SnapshotChoice(String application, List<String> profiles, Map<String, Long> maxVersions, boolean optional) {
        if (!profiles.containsAll(maxVersions.keySet())) {
            throw new InvalidSyncPropertyException(
                    MAX_VERSIONS, maxVersions.keySet(), "must only name the profiles " + profiles);
        }
        this.application = application;
        this.profiles = profiles;
        this.maxVersions = maxVersions;
        this.optional = optional;
    }

    /**
     * Returns the newest snapshot without problems, or else the newest one that adds none to those of the local values. A
     * bean that is never created may have problems in every version.
     */
    ConfigSnapshot newest(SyncConfig config, Function<ConfigSnapshot, List<String>> check) {
        ConfigSnapshot found = config.newest(
                        profiles,
                        snapshot -> versionProblems(snapshot).isEmpty()
                                && check.apply(snapshot).isEmpty())
                .or(() -> config.newest(profiles, causesNoProblem(check)))
                .orElseGet(this::empty);
        if (!isStored(found) && !optional && !maxVersions.containsValue(0L)) {
            requireEmptyStore(config.snapshot(profiles), check);
        }
        return found;
    }

    Predicate<ConfigSnapshot> causesNoProblem(Function<ConfigSnapshot, List<String>> check) {
        List<String> local = check.apply(empty());
        return snapshot -> versionProblems(snapshot).isEmpty() && local.containsAll(check.apply(snapshot));
    }

    /** The history ends with the empty documents, but a mandatory import must not replace stored values with defaults. */
    private void requireEmptyStore(ConfigSnapshot stored, Function<ConfigSnapshot, List<String>> check) {
        List<String> problems = new ArrayList<>(versionProblems(stored));
        problems.addAll(check.apply(stored));
        if (isStored(stored) && !problems.isEmpty()) {
            throw new ImportException(
                    "The configuration of '" + application + "' is invalid with " + stored
                            + ", and no earlier valid version is available",
                    "Correct the properties in the store, or override them on the command line. To start a node without the stored values, set "
                            + MAX_VERSIONS + ".PROFILE=0.",
                    new InvalidConfigException(problems));
        }
    }

    /** A properties file keeps the spaces at the end of a line. Such a name works as long as the writer has used it too. */
    void requireDocumentsIfMisspelt(ConfigSnapshot found) {
        if (!application.equals(application.strip())
                && !isStored(found)
                && !optional
                && !maxVersions.containsValue(0L)) {
            throw new SyncConfigurationException(
                    "No configuration is stored for '" + application + "', whose name begins or ends with white space.",
                    "Import 'sync:" + application.strip()
                            + "', or remove the space from spring.application.name. The second also renames the"
                            + " application in its jobs, its registration and its backups.");
        }
    }

    List<String> versionProblems(ConfigSnapshot snapshot) {
        return snapshot.documents().stream()
                .filter(document -> document.version() > maxVersions.getOrDefault(document.profile(), Long.MAX_VALUE))
                .map(document -> document + " exceeds " + MAX_VERSIONS + " of this node")
                .toList();
    }

    ConfigSnapshot empty() {
        return ConfigSnapshot.empty(profiles);
    }

    static boolean isStored(ConfigSnapshot snapshot) {
        return snapshot.documents().stream().anyMatch(document -> document.version() > 0);
    }
}
