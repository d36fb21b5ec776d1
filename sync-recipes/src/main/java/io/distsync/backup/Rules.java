package io.distsync.backup;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** The {@link BackupRule}s on the class path. */
record Rules(List<BackupRule> all) {

    /** Loads the rules, and orders them by name, because the order of the class path differs between nodes. */
    static Rules load() {
        List<BackupRule> rules = ServiceLoader.load(BackupRule.class, BackupRule.class.getClassLoader()).stream()
                .sorted(Comparator.comparing(provider -> provider.type().getName()))
                .map(ServiceLoader.Provider::get)
                .toList();
        List<String> prefixes = rules.stream()
                .flatMap(rule -> rule.prefixes().stream())
                .sorted()
                .toList();
        for (int i = 1; i < prefixes.size(); i++) {
            if (prefixes.get(i).startsWith(prefixes.get(i - 1))) {
                throw new IllegalStateException("the prefixes '" + prefixes.get(i - 1) + "' and '" + prefixes.get(i)
                        + "' of the backup rules overlap");
            }
        }
        return new Rules(rules);
    }

    Optional<BackupRule> of(String topic) {
        return all.stream()
                .filter(rule -> rule.prefixes().stream().anyMatch(topic::startsWith))
                .findAny();
    }

    boolean isTransient(String topic) {
        return topic.equals(RestoreMarker.TOPIC)
                || topic.equals(BackupHistory.TOPIC)
                || of(topic).map(rule -> rule.isTransient(topic)).orElse(false);
    }

    boolean hasHolders(String topic) {
        return of(topic).map(BackupRule::hasHolders).orElse(true);
    }
}
