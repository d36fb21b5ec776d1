package io.distsync.internal.read;

import io.distsync.backend.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keys of a view or a consumer.
 *
 * @param keys the single keys, or none for all keys with the prefix
 */
record Range(String prefix, Set<String> keys) {

    static final Range ALL = ofPrefix("");
    static final Range STATE = ofKey("");

    static Range ofPrefix(String prefix) {
        return new Range(prefix, Set.of());
    }

    static Range ofKey(String key) {
        return new Range("", Set.of(key));
    }

    static Range of(Scope scope) {
        return scope instanceof Scope.Keys named ? new Range("", named.keys()) : ALL;
    }

    Scope scope() {
        return isPrefix() ? Scope.entries() : Scope.keys(keys);
    }

    boolean isPrefix() {
        return keys.isEmpty();
    }

    boolean isAll() {
        return isPrefix() && prefix.isEmpty();
    }

    boolean contains(String key) {
        return isPrefix() ? key.startsWith(prefix) : keys.contains(key);
    }

    /** Returns the only key, or else that of the topic's state. */
    String stateKey() {
        return keys.size() == 1 ? keys.iterator().next() : "";
    }

    /** Returns a new list of the values in this range. */
    <V extends Tree.Keyed> List<V> of(Tree<V> tree) {
        Stream<V> single = keys.stream().sorted().map(tree::get).filter(Objects::nonNull);
        return isPrefix() ? tree.list(prefix) : new ArrayList<>(single.toList());
    }

    <V extends Tree.Keyed> List<V> of(List<V> values) {
        return values.stream().filter(value -> contains(value.key())).toList();
    }

    boolean intersects(Tree<?> tree) {
        return !tree.isEmpty() && !(isPrefix() ? tree.list(prefix, prefix, 1) : of(tree)).isEmpty();
    }
}
