package io.distsync.internal.read;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Finds the members whose prefix matches a key, with one lookup for each length of a prefix. Not thread-safe. */
final class PrefixIndex<M> {

    private final NavigableMap<Integer, Map<String, Set<M>>> byLength = new TreeMap<>();

    void add(String prefix, M member) {
        byLength.computeIfAbsent(prefix.length(), absent -> new HashMap<>())
                .computeIfAbsent(prefix, absent -> new LinkedHashSet<>(2))
                .add(member);
    }

    /** Returns whether the index had the member. */
    boolean remove(String prefix, M member) {
        Map<String, Set<M>> byPrefix = byLength.getOrDefault(prefix.length(), Map.of());
        Set<M> members = byPrefix.get(prefix);
        if (members == null || !members.remove(member)) {
            return false;
        }
        byPrefix.remove(prefix, Set.of());
        byLength.remove(prefix.length(), Map.of());
        return true;
    }

    boolean isEmpty() {
        return byLength.isEmpty();
    }

    List<M> matching(String key) {
        List<M> members = new ArrayList<>();
        byLength.headMap(key.length(), true)
                .forEach((length, byPrefix) ->
                        members.addAll(byPrefix.getOrDefault(key.substring(0, length), Set.of())));
        return members;
    }

    List<M> all() {
        return byLength.values().stream()
                .flatMap(byPrefix -> byPrefix.values().stream())
                .flatMap(Set::stream)
                .toList();
    }
}
