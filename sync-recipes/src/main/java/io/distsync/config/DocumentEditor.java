package io.distsync.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Edits the values of a document. It arranges the keys in a tree by their {@linkplain ConfigPolicy#path paths}, so that a
 * list can be replaced or removed as a whole.
 */
final class DocumentEditor {

    static final Pattern INDEX = Pattern.compile("\\[(0|[1-9][0-9]{0,8})]");

    private final ConfigPolicy policy;
    private final Map<String, String> original;
    private final Map<String, String> values;
    private final Node root = new Node();

    private static final class Node {

        final Map<Object, Node> children = new HashMap<>();

        /** The spellings of this path. A document has several only if a writer with another policy stored them. */
        final List<String> keys = new ArrayList<>(0);

        Node at(List<Object> path) {
            Node node = this;
            for (Object step : path) {
                node = node.children.computeIfAbsent(step, absent -> new Node());
            }
            return node;
        }

        Set<Object> indexes() {
            Set<Object> indexes = new HashSet<>(children.keySet());
            indexes.removeIf(step -> !(step instanceof Integer));
            return indexes;
        }
    }

    DocumentEditor(Map<String, String> original, ConfigPolicy policy) {
        this.policy = policy;
        this.original = original;
        this.values = new LinkedHashMap<>(original);
        original.keySet().forEach(key -> root.at(policy.path(key)).keys.add(key));
    }

    /** Removes a key and everything below it. */
    void remove(String name) {
        Node node = root;
        for (Object step : policy.path(name)) {
            node = node.children.get(step);
            if (node == null) {
                return;
            }
        }
        dropAll(node);
    }

    /** Sets one key. A value replaces a list of the same name, and an element leaves the other elements in place. */
    void set(String key, String value) {
        Node node = root;
        for (Object step : policy.path(key)) {
            dropIfEmpty(node);
            node = node.at(List.of(step));
        }
        dropValueAndElements(node);
        put(node, key, value);
    }

    /** Sets the keys of a file. Each of its lists replaces the list of the same name. */
    void setAll(Map<String, String> file) {
        Node incoming = new Node();
        Map<String, List<Object>> paths = new HashMap<>();
        for (String key : file.keySet()) {
            incoming.at(paths.computeIfAbsent(key, policy::path)).keys.add(key);
        }
        makeRoom(root, incoming);
        file.forEach((key, value) -> put(root.at(paths.computeIfAbsent(key, policy::path)), key, value));
    }

    /** Returns the result. A key that the original has keeps its position. */
    Map<String, String> values() {
        Map<String, String> ordered = new LinkedHashMap<>(original);
        ordered.keySet().retainAll(values.keySet());
        ordered.putAll(values);
        return ordered;
    }

    private void makeRoom(Node stored, Node incoming) {
        if (!incoming.keys.isEmpty() || replacesList(stored.indexes(), incoming.indexes())) {
            dropValueAndElements(stored);
        } else {
            dropIfEmpty(stored);
        }
        incoming.children.forEach((step, child) -> {
            Node existing = stored.children.get(step);
            if (existing != null) {
                makeRoom(existing, child);
            }
        });
    }

    /** Indexes with gaps, as in {@code messages[404]}, are the keys of a map. */
    private static boolean replacesList(Set<Object> stored, Set<Object> incoming) {
        Set<Object> union = new HashSet<>(stored);
        union.addAll(incoming);
        return !incoming.isEmpty() && hasNoGaps(incoming) && hasNoGaps(union);
    }

    private static boolean hasNoGaps(Set<Object> indexes) {
        return IntStream.range(0, indexes.size()).allMatch(indexes::contains);
    }

    private void put(Node node, String key, String value) {
        if (node.keys.isEmpty()) {
            node.keys.add(key);
            values.put(key, value);
        }
    }

    /** An empty value stands for an empty list or map, and would hide a new element. */
    private void dropIfEmpty(Node node) {
        node.keys.removeIf(key -> values.remove(key, ""));
    }

    private void dropValueAndElements(Node node) {
        dropValue(node);
        node.indexes().forEach(index -> dropAll(node.at(List.of(index))));
        node.children.keySet().removeIf(Integer.class::isInstance);
    }

    private void dropAll(Node node) {
        dropValue(node);
        node.children.values().forEach(this::dropAll);
        node.children.clear();
    }

    private void dropValue(Node node) {
        node.keys.forEach(values::remove);
        node.keys.clear();
    }
}
