package io.distsync.internal.read;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** An immutable map that is sorted by key: a B+ tree that copies one path for each change. */
final class Tree<V extends Tree.Keyed> {

    /*
     * Each key of a node is the smallest one in its item. All leaves have the same depth, and every node but the root is at least half
     * full. A change of a value shares the arrays of keys with the earlier tree.
     */

    /** A value that knows its key. */
    interface Keyed {
        String key();
    }

    private static final int WIDTH = 32;
    private static final Node NONE = new Node(new String[0], new Object[0], true);
    private static final Tree<?> EMPTY = new Tree<>(NONE, 0);

    private final Node root;
    private final int size;

    private Tree(Node top, int size) {
        Node node = top;
        while (node.size() > WIDTH) {
            node = node.divide();
        }
        while (!node.isLeaf && node.size() == 1) {
            node = node.child(0);
        }
        this.root = node;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // it has no values
    static <V extends Keyed> Tree<V> empty() {
        return (Tree<V>) EMPTY;
    }

    /** Takes linear time if the values, whose keys must differ, are sorted. */
    static <V extends Keyed> Tree<V> of(Collection<V> values) {
        Object[] sorted = values.toArray();
        Arrays.sort(sorted, Comparator.comparing(value -> ((Keyed) value).key()));
        String[] keys = new String[sorted.length];
        Arrays.setAll(keys, i -> ((Keyed) sorted[i]).key());
        return keys.length == 0 ? empty() : new Tree<>(new Node(keys, sorted, true), keys.length);
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    @Nullable
    V get(String key) {
        Node node = root;
        while (!node.isLeaf) {
            node = node.child(node.childFor(key));
        }
        int index = node.search(key);
        return index < 0 ? null : value(node, index);
    }

    Tree<V> with(V value) {
        return new Edit<V>(value.key(), value).applyTo(this);
    }

    Tree<V> without(String key) {
        return size == 0 ? this : new Edit<V>(key, null).applyTo(this);
    }

    /** Returns the first values from a key on, as long as their keys have the prefix. */
    List<V> list(String prefix, String firstKey, int limit) {
        List<V> values = new ArrayList<>();
        Predicate<V> collector = value ->
                (prefix.isEmpty() || value.key().startsWith(prefix)) && values.add(value) && values.size() < limit;
        var unused = visit(root, firstKey, collector);
        return values;
    }

    List<V> list(String prefix) {
        return list(prefix, prefix, Integer.MAX_VALUE);
    }

    /** Returns the values in key order. The stream collects a few of them at a time. */
    Stream<V> stream() {
        Iterator<V> values = new Iterator<>() {
            private List<V> page = list("", "", WIDTH);
            private int next;

            @Override
            public boolean hasNext() {
                if (next == WIDTH) {
                    page = list("", page.get(WIDTH - 1).key() + '\0', WIDTH);
                    next = 0;
                }
                return next < page.size();
            }

            @Override
            public V next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.get(next++);
            }
        };
        return StreamSupport.stream(Spliterators.spliterator(values, size, Spliterator.ORDERED), false);
    }

    private boolean visit(Node node, String firstKey, Predicate<V> visitor) {
        int found = node.isLeaf ? node.search(firstKey) : node.childFor(firstKey);
        for (int i = found < 0 ? -found - 1 : found; i < node.size(); i++) {
            if (!(node.isLeaf ? visitor.test(value(node, i)) : visit(node.child(i), firstKey, visitor))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Replaces each value with one of the same key.
     *
     * @param results the nodes that this function has already mapped, so that trees that share nodes continue to do so
     */
    Tree<V> map(UnaryOperator<V> function, IdentityHashMap<Object, Object> results) {
        return new Tree<>(map(root, function, results), size);
    }

    private Node map(Node node, UnaryOperator<V> function, IdentityHashMap<Object, Object> results) {
        if (results.get(node) instanceof Node known) {
            return known;
        }
        Object[] items = new Object[node.size()];
        Arrays.setAll(items, i -> node.isLeaf ? function.apply(value(node, i)) : map(node.child(i), function, results));
        Node mapped = Arrays.equals(items, node.items) ? node : new Node(node.keys, items, node.isLeaf);
        results.put(node, mapped);
        return mapped;
    }

    @SuppressWarnings("unchecked") // a leaf holds values
    private V value(Node leaf, int index) {
        return (V) leaf.items[index];
    }

    /** One write or removal, which finds the value that it replaces in the same descent. */
    static final class Edit<V extends Keyed> {

        private final String key;
        private final @Nullable V value;
        private @Nullable V replaced;

        /** @param value {@code null} to remove the key */
        Edit(String key, @Nullable V value) {
            this.key = key;
            this.value = value;
        }

        Tree<V> applyTo(Tree<V> tree) {
            Node next = apply(tree, tree.root);
            int growth = (value == null ? 0 : 1) - (replaced == null ? 0 : 1);
            return next == tree.root ? tree : new Tree<>(next, tree.size + growth);
        }

        @Nullable
        V replaced() {
            return replaced;
        }

        private Node apply(Tree<V> tree, Node node) {
            if (!node.isLeaf) {
                int index = node.childFor(key);
                return node.withChild(index, apply(tree, node.child(index)));
            }
            int index = node.search(key);
            if (index >= 0) {
                replaced = tree.value(node, index);
                return value == null ? node.splice(index, index + 1, NONE) : node.set(index, value);
            }
            return value == null
                    ? node
                    : node.splice(-index - 1, -index - 1, new Node(new String[] {key}, new Object[] {value}, true));
        }
    }

    private static final class Node {

        final String[] keys;
        final Object[] items;
        final boolean isLeaf;

        Node(String[] keys, Object[] items, boolean isLeaf) {
            this.keys = keys;
            this.items = items;
            this.isLeaf = isLeaf;
        }

        int size() {
            return keys.length;
        }

        Node child(int index) {
            return (Node) items[index];
        }

        int search(String key) {
            return Arrays.binarySearch(keys, key);
        }

        int childFor(String key) {
            int index = search(key);
            return index >= 0 ? index : Math.max(0, -index - 2);
        }

        Node set(int index, Object item) {
            Object[] copy = items.clone();
            copy[index] = item;
            return new Node(keys, copy, isLeaf);
        }

        /** Replaces a child. One that is too small merges with a neighbour, and one that is too large divides. */
        Node withChild(int index, Node child) {
            if (child.keys == child(index).keys) {
                return child == child(index) ? this : set(index, child);
            }
            if (child.size() >= WIDTH / 2) {
                boolean fits = child.size() <= WIDTH && child.keys[0].equals(keys[index]);
                return fits ? set(index, child) : splice(index, index + 1, child.divide());
            }
            int first = Math.max(0, index - 1);
            Node left = index == 0 ? child : child(first);
            Node right = index == 0 ? child(1) : child;
            return splice(
                    first,
                    first + 2,
                    left.splice(left.size(), left.size(), right).divide());
        }

        /** Returns a parent of the items, which it divides evenly among as few children as possible. */
        Node divide() {
            int parts = (size() + WIDTH - 1) / WIDTH;
            Node parent = new Node(new String[parts], new Object[parts], false);
            for (int i = 0; i < parts; i++) {
                int from = (int) ((long) size() * i / parts);
                int to = (int) ((long) size() * (i + 1) / parts);
                parent.keys[i] = keys[from];
                parent.items[i] =
                        new Node(Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(items, from, to), isLeaf);
            }
            return parent;
        }

        Node splice(int from, int to, Node by) {
            return new Node(splice(keys, from, to, by.keys), splice(items, from, to, by.items), isLeaf);
        }

        private static <E> E[] splice(E[] all, int from, int to, E[] by) {
            E[] copy = Arrays.copyOf(all, all.length - (to - from) + by.length);
            System.arraycopy(by, 0, copy, from, by.length);
            System.arraycopy(all, to, copy, from + by.length, all.length - to);
            return copy;
        }
    }
}
