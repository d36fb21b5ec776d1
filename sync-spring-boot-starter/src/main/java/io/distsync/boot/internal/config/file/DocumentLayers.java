package io.distsync.boot.internal.config.file;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * Merges the documents of one file as Spring Boot's binder reads them. A later value wins, a later list replaces a whole
 * earlier list, and maps are combined.
 */
final class DocumentLayers {

    private final FileEntries entries;
    private final Map<String, String> merged = new LinkedHashMap<>();
    private final Map<String, String> laterValues = new HashMap<>();
    private final Set<String> laterLists = new HashSet<>();

    /** The spellings of the later values and lists. Like those, they are stored by their uniform name. */
    private final Map<String, String> laterSpellings = new HashMap<>();

    /** The first elements of a key. The binder treats names with the same uniform text as equal. */
    private record Prefix(ConfigurationPropertyName name, int length) {

        static Prefix of(String key) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
            return new Prefix(name, name.getNumberOfElements());
        }

        /** Returns the shorter prefixes that a number follows. The binder accepts {@code hosts.0} for {@code hosts[0]}. */
        List<Prefix> beforeNumbers() {
            return IntStream.range(1, length)
                    .mapToObj(end -> new Prefix(name, end))
                    .filter(prefix -> prefix.nextElement().chars().allMatch(Character::isDigit))
                    .toList();
        }

        String nextElement() {
            return name.getElement(length, Form.ORIGINAL);
        }

        String uniform() {
            return text(Form.UNIFORM);
        }

        String spelling() {
            return text(Form.ORIGINAL);
        }

        private String text(Form form) {
            return IntStream.range(0, length)
                    .mapToObj(position -> name.getElement(position, form))
                    .collect(Collectors.joining("]"));
        }
    }

    private DocumentLayers(FileEntries entries) {
        this.entries = entries;
    }

    static Map<String, String> merge(List<Map<String, String>> documents, FileEntries entries) {
        DocumentLayers layers = new DocumentLayers(entries);
        for (int i = documents.size() - 1; i >= 0; i--) {
            layers.addBelow(documents.get(i));
        }
        return layers.merged;
    }

    private void addBelow(Map<String, String> document) {
        Map<String, Prefix> lists = lists(document.keySet());
        Map<Prefix, String> kept = new LinkedHashMap<>();
        document.forEach((key, value) -> {
            Prefix name = Prefix.of(key);
            Prefix list = findReplacedList(name, lists.keySet());
            if (list == null) {
                // Another spelling may be another key of a map, so it stays. The binder gives it the later value.
                merged.put(key, laterValues.getOrDefault(name.uniform(), value));
                kept.put(name, value);
            } else if (!list.spelling().equals(laterSpellings.get(list.uniform()))) {
                throw entries.problem("a later document has another spelling of the list in '" + key
                        + "'; use one spelling, or put the keys of a map in brackets");
            }
        });
        kept.forEach((name, value) -> laterValues.putIfAbsent(name.uniform(), value));
        laterLists.addAll(lists.keySet());
        Stream.concat(kept.keySet().stream(), lists.values().stream())
                .forEach(name -> laterSpellings.putIfAbsent(name.uniform(), name.spelling()));
    }

    private @Nullable Prefix findReplacedList(Prefix key, Set<String> ownLists) {
        for (Prefix list : key.beforeNumbers()) {
            String name = list.uniform();
            boolean hasLaterValue = key.name().isNumericIndex(list.length()) && laterValues.containsKey(name);
            if (ownLists.contains(name) && (hasLaterValue || laterLists.contains(name))) {
                return list;
            }
        }
        return laterLists.contains(key.uniform()) ? key : null;
    }

    /** Returns the prefixes whose indexes start at 0 and have no gaps. Other numbers are the keys of a map. */
    private static Map<String, Prefix> lists(Set<String> keys) {
        Map<String, Prefix> lists = new HashMap<>();
        Map<String, Set<String>> indexes = new HashMap<>();
        for (String key : keys) {
            for (Prefix list : Prefix.of(key).beforeNumbers()) {
                String name = list.uniform();
                lists.putIfAbsent(name, list);
                indexes.computeIfAbsent(name, absent -> new HashSet<>(2)).add(list.nextElement());
            }
        }
        indexes.forEach((name, numbers) -> {
            if (!IntStream.range(0, numbers.size()).mapToObj(Integer::toString).allMatch(numbers::contains)) {
                lists.remove(name);
            }
        });
        return lists;
    }
}
