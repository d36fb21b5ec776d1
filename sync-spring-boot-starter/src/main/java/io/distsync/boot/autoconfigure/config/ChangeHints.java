package io.distsync.boot.autoconfigure.config;

import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the parts of an accepted change that may not have the intended effect. */
record ChangeHints(BindingPolicy policy) {

    private static final Pattern ELEMENT = Pattern.compile("(.+?)\\[\\d+].*");

    /** Returns the profiles whose documents {@link #unboundKeys} needs. */
    List<String> profilesWith(String profile) {
        return policy.profilesWith(profile);
    }

    List<String> unboundKeys(ConfigSnapshot before, ConfigDocument next) {
        return policy.unboundKeys(next.profile(), with(before, next));
    }

    List<String> restartRequired(ConfigSnapshot before, ConfigDocument next) {
        return policy.sources().profiles().contains(next.profile())
                ? policy.binder().restartRequired(with(before, next))
                : List.of();
    }

    private static ConfigSnapshot with(ConfigSnapshot before, ConfigDocument next) {
        return new ConfigSnapshot(before.documents().stream()
                .map(document -> document.profile().equals(next.profile()) ? next : document)
                .toList());
    }

    /** @param removed the names that the change removes from the document */
    List<String> warnings(ConfigSnapshot snapshot, ConfigDocument next, List<String> removed) {
        ConfigDocument before = snapshot.document(next.profile());
        List<String> warnings = new ArrayList<>();
        List<String> active = policy.sources().profiles();
        if (!active.contains(before.profile())) {
            warnings.add("profile '" + before.profile() + "' is not active on this node, which uses " + active);
        }
        Set<List<Object>> stored = pathsAndParents(before);
        removed.stream()
                .filter(name -> !stored.contains(policy.path(name)))
                .forEach(name -> warnings.add("'" + name + "' cannot be removed, because the document lacks it"));
        policy.partlyCheckedPrefixes(next.changedKeys(before))
                .forEach(prefix -> warnings.add("'" + prefix
                        + "' cannot be validated completely, so a wrong value may prevent the next start"));
        List<String> newLists = next.changedKeys(before).stream()
                .map(ELEMENT::matcher)
                .filter(Matcher::matches)
                .map(element -> element.group(1))
                .distinct()
                .filter(list -> !stored.contains(policy.path(list)))
                .toList();
        policy.binder()
                .defined(newLists, snapshot)
                .forEach(list ->
                        warnings.add("another source also defines the list '" + list + "', and lists are not merged"));
        return warnings;
    }

    private Set<List<Object>> pathsAndParents(ConfigDocument document) {
        Set<List<Object>> paths = new HashSet<>();
        for (String key : document.values().keySet()) {
            List<Object> path = policy.path(key);
            for (int length = 1; length <= path.size(); length++) {
                paths.add(path.subList(0, length));
            }
        }
        return paths;
    }
}
