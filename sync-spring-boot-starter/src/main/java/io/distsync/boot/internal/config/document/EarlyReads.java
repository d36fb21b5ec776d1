package io.distsync.boot.internal.config.document;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Records the properties that the application looks up while the import still waits for a bean. Conditions and the
 * dependencies of that bean receive local values, or the values of a first read that may have reached another store.
 */
public final class EarlyReads {

    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private volatile boolean recording;

    public void start() {
        recording = true;
    }

    public void record(String name) {
        if (recording) {
            names.add(name);
        }
    }

    /** Ends the recording and returns its names. */
    public Set<String> stop() {
        recording = false;
        Set<String> recorded = Set.copyOf(names);
        names.clear();
        return recorded;
    }

    /**
     * Returns the keys for which one of the lookups has received another value than the store holds. Log levels are exempt,
     * because they change at once.
     *
     * @param early the values that the lookups have seen
     */
    public static List<String> missed(
            Set<String> lookups, Map<String, String> early, Map<String, String> stored, List<String> ignoredKeys) {
        Set<ConfigurationPropertyName> requested =
                lookups.stream().map(KeyRule::name).collect(Collectors.toSet());
        Set<String> ignored = Set.copyOf(ignoredKeys);
        return Stream.concat(early.keySet().stream(), stored.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(early.get(key), stored.get(key)))
                .filter(key -> !ignored.contains(key) && !key.startsWith("logging."))
                .filter(key -> isCovered(KeyRule.name(key), requested))
                .sorted()
                .toList();
    }

    /** The binder looks up only the name of an object, a list or a map, and then enumerates its keys. */
    private static boolean isCovered(ConfigurationPropertyName name, Set<ConfigurationPropertyName> requested) {
        return !name.isEmpty() && (requested.contains(name) || isCovered(name.getParent(), requested));
    }
}
