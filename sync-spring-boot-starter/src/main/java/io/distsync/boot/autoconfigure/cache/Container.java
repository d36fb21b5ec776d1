package io.distsync.boot.autoconfigure.cache;

import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The kinds of collections and maps in stored values. The names of the constants are part of the stored format. */
@SuppressWarnings({"ImmutableEnumChecker", "JdkObsolete"}) // The functions are stateless; users choose their types.
enum Container {
    LIST(List.class, Collections::unmodifiableList),
    SET(Set.class, items -> Collections.unmodifiableSet(new LinkedHashSet<>(items))),
    MAP(Map.class, items -> Collections.unmodifiableMap(fill(new LinkedHashMap<>(), items))),
    ARRAY_LIST(ArrayList.class, ArrayList::new),
    LINKED_LIST(LinkedList.class, LinkedList::new),
    CONCURRENT_LIST(CopyOnWriteArrayList.class, CopyOnWriteArrayList::new),
    DEQUE(ArrayDeque.class, ArrayDeque::new),
    HASH_SET(HashSet.class, HashSet::new),
    LINKED_SET(LinkedHashSet.class, LinkedHashSet::new),
    TREE_SET(TreeSet.class, TreeSet::new),
    HASH_MAP(HashMap.class, items -> fill(new HashMap<>(), items)),
    LINKED_MAP(LinkedHashMap.class, items -> fill(new LinkedHashMap<>(), items)),
    TREE_MAP(TreeMap.class, items -> fill(new TreeMap<>(), items)),
    CONCURRENT_MAP(ConcurrentHashMap.class, items -> fill(new ConcurrentHashMap<>(), items));

    private final Class<?> type;
    private final Function<List<@Nullable Object>, Object> factory;

    Container(Class<?> type, Function<List<@Nullable Object>, Object> factory) {
        this.type = type;
        this.factory = factory;
    }

    /**
     * Returns the kind of a collection or map. An unmodifiable copy stands in for an unlisted implementation if the
     * reader can know that implementation only by its interface.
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
        for (Container kind : values()) {
            if (kind.type == value.getClass()) {
                return kind;
            }
        }
        Container general = value instanceof Map ? MAP : value instanceof Set ? SET : LIST;
        // A collection of another library may load its elements lazily, or compare them in its own way.
        boolean ordinary = ObjectLayout.isJdkClass(value.getClass())
                || value.getClass().getName().startsWith("kotlin.collections.");
        if (isInternalToJdk(value) || (ordinary && declared.isInterface() && declared.isAssignableFrom(general.type))) {
            return general;
        }
        throw new IllegalArgumentException(value.getClass().getName() + " is not a supported collection");
    }

    /** Creates a collection from its elements, or a map from alternating keys and values. */
    Object create(List<@Nullable Object> items) {
        return factory.apply(items);
    }

    private static boolean isInternalToJdk(Object value) {
        return ObjectLayout.isJdkClass(value.getClass())
                && !Modifier.isPublic(value.getClass().getModifiers())
                && !(value instanceof SortedSet
                        || value instanceof SortedMap
                        || value instanceof EnumSet
                        || value instanceof Queue);
    }

    private static Map<?, ?> fill(Map<@Nullable Object, @Nullable Object> map, List<@Nullable Object> items) {
        for (int i = 0; i < items.size(); i += 2) {
            map.put(items.get(i), items.get(i + 1));
        }
        return map;
    }
}
