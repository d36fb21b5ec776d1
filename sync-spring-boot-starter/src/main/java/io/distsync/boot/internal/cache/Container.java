package io.distsync.boot.internal.cache;

import io.distsync.internal.recipe.cache.AccessOrder;
import io.distsync.internal.recipe.cache.JdkCollections;
import io.distsync.internal.value.Classes;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The kinds of collections and maps in stored values. The names of the constants are part of the stored format. */
@SuppressWarnings("JdkObsolete") // Users choose their types.
enum Container {
    LIST(List.class),
    SET(Set.class),
    MAP(Map.class),
    /** An unmodifiable view of a sorted set. Its comparator precedes its elements. */
    SORTED_SET(Set.class),
    /** An unmodifiable view of a sorted map. Its comparator precedes its entries. */
    SORTED_MAP(Map.class),
    FIXED_LIST(Arrays.asList().getClass()),
    ARRAY_LIST(ArrayList.class),
    LINKED_LIST(LinkedList.class),
    CONCURRENT_LIST(CopyOnWriteArrayList.class),
    DEQUE(ArrayDeque.class),
    HASH_SET(HashSet.class),
    LINKED_SET(LinkedHashSet.class),
    TREE_SET(TreeSet.class),
    HASH_MAP(HashMap.class),
    LINKED_MAP(LinkedHashMap.class),
    TREE_MAP(TreeMap.class),
    CONCURRENT_MAP(ConcurrentHashMap.class);

    private final Class<?> type;

    /**
     * A container that exists before its contents, so that they can refer to it.
     *
     * @param filler adds the elements, or alternating keys and values
     */
    record Empty(Object container, Consumer<List<@Nullable Object>> filler) {}

    Container(Class<?> type) {
        this.type = type;
    }

    /**
     * Returns the kind of a collection or map. A listed implementation stands in for an unlisted one if the reader can
     * know that implementation only by its interface.
     *
     * @param declared the type of the field that holds the value, or {@code Object}
     * @throws IllegalArgumentException if no kind preserves the behaviour of the value
     */
    static Container of(Object value, Class<?> declared) {
        if ((value instanceof SortedSet<?> set && set.comparator() != null)
                || (value instanceof SortedMap<?, ?> map && map.comparator() != null)) {
            throw new IllegalArgumentException(
                    "the comparator of a " + value.getClass().getName() + " cannot be stored");
        }
        if (value instanceof Map<?, ?> map && AccessOrder.appliesTo(map)) {
            throw new IllegalArgumentException("the access order of a map cannot be stored");
        }
        for (Container kind : values()) {
            if (kind.type == value.getClass()) {
                return kind;
            }
        }
        Container general = value instanceof Map ? MAP : value instanceof Set ? SET : LIST;
        // A collection of another library may load its elements lazily, or compare them in its own way.
        boolean ordinary =
                Classes.isJdk(value.getClass()) || value.getClass().getName().startsWith("kotlin.collections.");
        if (isInternalToJdk(value) || (ordinary && declared.isInterface() && declared.isAssignableFrom(general.type))) {
            return standIn(value, general);
        }
        throw new IllegalArgumentException(value.getClass().getName() + " is not a supported collection");
    }

    /** Returns the comparator of a sorted set or map. Its spliterator reveals it even through a wrapper. */
    static @Nullable Comparator<?> comparatorOf(Object sorted) {
        return keysOf(sorted).spliterator().getComparator();
    }

    /** Returns the elements of a collection, or the keys of a map. */
    static Collection<?> keysOf(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }

    boolean hasComparator() {
        return this == SORTED_SET || this == SORTED_MAP;
    }

    Empty create(int size, @Nullable Comparator<@Nullable Object> comparator) {
        return switch (this) {
            case LIST -> view(new ArrayList<>(size));
            case SET -> view(new LinkedHashSet<>());
            case MAP -> view(new LinkedHashMap<>());
            case SORTED_SET -> view(new TreeSet<>(comparator));
            case SORTED_MAP -> view(new TreeMap<>(comparator));
            case FIXED_LIST -> fixed(Arrays.asList(new Object[size]));
            case ARRAY_LIST -> open(new ArrayList<>(size));
            case LINKED_LIST -> open(new LinkedList<>());
            case CONCURRENT_LIST -> open(new CopyOnWriteArrayList<>());
            case DEQUE -> open(new ArrayDeque<>());
            case HASH_SET -> open(new HashSet<>());
            case LINKED_SET -> open(new LinkedHashSet<>());
            case TREE_SET -> open(new TreeSet<>());
            case HASH_MAP -> open(new HashMap<>());
            case LINKED_MAP -> open(new LinkedHashMap<>());
            case TREE_MAP -> open(new TreeMap<>());
            case CONCURRENT_MAP -> open(new ConcurrentHashMap<>());
        };
    }

    private static Container standIn(Object value, Container general) {
        if (general == LIST) {
            return isModifiable(value) ? ARRAY_LIST : LIST;
        }
        Collection<?> keys = keysOf(value);
        boolean sorted = keys.spliterator().hasCharacteristics(Spliterator.SORTED);
        if (value instanceof IdentityHashMap || (!sorted && comparesInItsOwnWay(keys))) {
            throw new IllegalArgumentException("a " + value.getClass().getName() + " does not compare keys by equals");
        }
        if (sorted && !(value instanceof EnumSet)) {
            return general == SET ? SORTED_SET : SORTED_MAP;
        }
        if (isModifiable(value)) {
            return general == SET ? LINKED_SET : LINKED_MAP;
        }
        return general;
    }

    /** Detects a wrapped set or map that ignores case or compares identities, by asking it about one of its texts. */
    @SuppressWarnings("UnnecessaryStringBuilder") // The lookup needs another instance of the text.
    private static boolean comparesInItsOwnWay(Collection<?> keys) {
        for (Object key : keys) {
            if (key instanceof String text && text.chars().anyMatch(Character::isLetter)) {
                return !keys.contains(new StringBuilder(text).toString())
                        || Stream.of(text.toUpperCase(Locale.ROOT), text.toLowerCase(Locale.ROOT))
                                .anyMatch(other ->
                                        keys.contains(other) && keys.stream().noneMatch(other::equals));
            }
        }
        return false;
    }

    private static boolean isModifiable(Object value) {
        return Classes.isJdk(value.getClass()) && !JdkCollections.isUnmodifiable(value);
    }

    private static boolean isInternalToJdk(Object value) {
        return Classes.isJdk(value.getClass())
                && !Modifier.isPublic(value.getClass().getModifiers())
                && !(value instanceof SortedSet
                        || value instanceof SortedMap
                        || value instanceof EnumSet
                        || value instanceof Queue);
    }

    private static Empty open(Collection<@Nullable Object> collection) {
        return new Empty(collection, collection::addAll);
    }

    private static Empty open(Map<@Nullable Object, @Nullable Object> map) {
        return new Empty(map, items -> {
            for (int i = 0; i < items.size(); i += 2) {
                map.put(items.get(i), items.get(i + 1));
            }
        });
    }

    private static Empty fixed(List<@Nullable Object> list) {
        return new Empty(list, items -> Collections.copy(list, items));
    }

    private static Empty view(List<@Nullable Object> list) {
        return new Empty(Collections.unmodifiableList(list), list::addAll);
    }

    private static Empty view(Set<@Nullable Object> set) {
        return new Empty(Collections.unmodifiableSet(set), set::addAll);
    }

    private static Empty view(Map<@Nullable Object, @Nullable Object> map) {
        return new Empty(Collections.unmodifiableMap(map), open(map).filler());
    }
}
