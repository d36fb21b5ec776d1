package io.distsync.cache;

import io.distsync.cache.ValueClass.Kind;
import io.distsync.cache.internal.key.Protobuf;
import io.distsync.internal.recipe.cache.ConstantSearch;
import io.distsync.internal.recipe.cache.JdkCollections;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Fields;
import io.distsync.internal.value.Mutability;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies a value in memory if all its parts are data. A copy that shared another part could be reached through it. */
@SuppressWarnings({"unchecked", "ReferenceEquality"}) // A copy has the class of its original, or is that original.
final class ValueCopier {

    /** The fields of deeper objects are copied later, so that a long chain needs no large stack. */
    private static final int MAX_DEPTH = 100;

    private final Queue<Runnable> postponed = new ArrayDeque<>();
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();
    private final ConstantSearch constants = new ConstantSearch(List.of());
    private final List<Object> containers = new ArrayList<>();
    private final @Nullable List<@Nullable Object> leaves;
    private boolean keepsDeclaredClasses = true;
    private int depth;

    private ValueCopier(@Nullable List<@Nullable Object> leaves) {
        this.leaves = leaves;
    }

    /**
     * Returns a copy, the value itself if it has nothing to copy, or {@code null} if the copy lacks a class or does not find its elements.
     *
     * @throws IllegalArgumentException if a part is no data, such as a client, a counter or a relation that is not loaded
     */
    static <V> @Nullable V checkedCopyOf(V value) {
        ValueCopier copier = new ValueCopier(null);
        V copy = (V) copier.copyAll(value);
        copier.containers.forEach(copier::requireSameOrder);
        return copier.keepsDeclaredClasses && copier.containers.stream().allMatch(copier::findsItsElements)
                ? copy
                : null;
    }

    /** Copies a {@linkplain #checkedCopyOf checked copy}. */
    static <V> V copyOf(V value) {
        return (V) new ValueCopier(null).copyAll(value);
    }

    /** Returns whether two values have the same data, and share the same other parts. */
    static boolean isSame(Object first, Object second) {
        List<@Nullable Object> ofFirst = new ArrayList<>();
        List<@Nullable Object> ofSecond = new ArrayList<>();
        new ValueCopier(ofFirst).copyAll(first);
        new ValueCopier(ofSecond).copyAll(second);
        return ofFirst.equals(ofSecond);
    }

    private record Shared(Object part) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Shared that && part == that.part;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(part);
        }
    }

    private Object copyAll(Object value) {
        Object copy = Objects.requireNonNull(copy(value));
        depth = 1;
        while (!postponed.isEmpty()) {
            postponed.remove().run();
        }
        return copy;
    }

    /** A comparator may look up its elements by their identity. */
    private void requireSameOrder(Object container) {
        Comparator<Object> order = (Comparator<Object>) Containers.comparatorOf(container);
        if (order != null
                && keysOf(container).stream().anyMatch(key -> order.compare(key, copies.getOrDefault(key, key)) != 0)) {
            throw noData(order);
        }
    }

    /** A table that is copied by its fields keeps the hash codes of the originals, and a set in a cycle may hash an incomplete copy. */
    private boolean findsItsElements(Object container) {
        Object copy = copies.getOrDefault(container, container);
        return keysOf(copy).size() == keysOf(container).size()
                && Stream.of(keysOf(copy), copy instanceof Map<?, ?> map ? map.values() : List.of())
                        .allMatch(
                                part -> !(part instanceof Set) || part.stream().allMatch(part::contains));
    }

    private static Collection<?> keysOf(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }

    private static IllegalArgumentException noData(Object part) {
        return new IllegalArgumentException("a " + part.getClass().getName() + " is no data");
    }

    private @Nullable Object copy(@Nullable Object original) {
        if (original == null || original instanceof String) {
            return leaf(original, original);
        }
        ValueClass type = ValueClass.of(original);
        if (type.kind() != Kind.CONTAINER && isImmutable(original)) {
            return leaf(original, Classes.isJdk(original.getClass()) ? original : new Shared(original));
        }
        Object known = copies.get(original);
        try {
            return known != null ? known : copy(original, type);
        } catch (ReflectiveOperationException e) {
            throw noData(original);
        }
    }

    private static boolean isImmutable(Object value) {
        return Mutability.isImmutable(value) || Protobuf.isMessage(value);
    }

    private @Nullable Object leaf(@Nullable Object result, @Nullable Object content) {
        if (leaves != null) {
            leaves.add(content);
        }
        return result;
    }

    private @Nullable Object share(Object original) {
        return leaf(original, new Shared(original));
    }

    private @Nullable Object copy(Object original, ValueClass type) throws ReflectiveOperationException {
        if (type.kind() == Kind.OPAQUE || !type.isLoaded(original)) {
            throw noData(original);
        } else if (original instanceof Collection || original instanceof Map) {
            enter(original);
        }
        return switch (type.kind()) {
            case INERT -> copyBuffer(original);
            case ENTRY -> {
                Map.Entry<?, ?> entry = (Map.Entry<?, ?>) original;
                Map.Entry<?, ?> copy = new AbstractMap.SimpleEntry<>(copy(entry.getKey()), copy(entry.getValue()));
                yield original instanceof AbstractMap.SimpleImmutableEntry
                        ? new AbstractMap.SimpleImmutableEntry<>(copy)
                        : copy;
            }
            case REBUILT ->
                remember(
                        original,
                        changesItems(original) ? type.call(null, fill(original, standIn(original))) : original);
            case ARRAY -> copyArray(original);
            case OPTIONAL -> ((Optional<?>) original).map(this::copy);
            case CLONED -> leaf(remember(original, type.call(original)), original);
            case CONTAINER -> copyContainer(original, type);
            case LAZY_ENTITY -> remember(original, Objects.requireNonNull(copy(type.call(original))));
            default ->
                constants.fieldOf(original) != null
                        ? share(original)
                        : original instanceof Record ? copyRecord(original, type) : copyObject(original, type);
        };
    }

    /** Inside an object, a concurrent map serves several threads, and a comparator with a state may refer to that object. */
    private void enter(Object container) {
        Comparator<?> order = depth > 0 ? Containers.comparatorOf(container) : null;
        if (container instanceof BlockingQueue
                || (depth > 0 && container instanceof ConcurrentMap)
                || (order != null && !Fields.of(order.getClass()).isEmpty() && !isImmutable(order))) {
            throw noData(container);
        }
        containers.add(container);
    }

    @SuppressWarnings("UnnecessaryStringBuilder") // The caller expects a builder.
    private @Nullable Object copyBuffer(Object original) {
        if (original instanceof StringBuilder text) {
            return leaf(remember(original, new StringBuilder(text)), text.toString());
        } else if (original instanceof ByteBuffer bytes) {
            ByteBuffer copy = bytes.hasArray()
                    ? ByteBuffer.wrap(bytes.array().clone()).slice(bytes.arrayOffset(), bytes.capacity())
                    : bytes.duplicate();
            copy.order(bytes.order()).limit(bytes.limit()).position(bytes.position());
            return leaf(remember(original, copy), original);
        }
        return share(original);
    }

    private Object remember(Object original, Object copy) {
        copies.put(original, copy);
        return copy;
    }

    private Object copyArray(Object original) {
        int length = Array.getLength(original);
        Object array = remember(original, Array.newInstance(original.getClass().getComponentType(), length));
        if (original instanceof Object[] || leaves != null) {
            for (int i = 0; i < length; i++) {
                Array.set(array, i, copyAs(original.getClass().getComponentType(), Array.get(original, i)));
            }
        } else {
            System.arraycopy(original, 0, array, 0, length);
        }
        return array;
    }

    /** A stand-in may lack the declared class. */
    private @Nullable Object copyAs(Class<?> declared, @Nullable Object original) {
        Object copy = copy(original);
        boolean fits = declared.isPrimitive() || copy == null || declared.isInstance(copy);
        keepsDeclaredClasses &= fits;
        return fits ? copy : original;
    }

    /** The constructor of a record may transform the components once more. */
    private Object copyRecord(Object original, ValueClass type) throws ReflectiveOperationException {
        depth++;
        @Nullable
        Object[] components = type.fields().stream()
                .map(field -> copyAs(field.getType(), Fields.read(field, original)))
                .toArray();
        depth--;
        Object copy = Objects.requireNonNull(type.constructor()).newInstance(components);
        Object[] received =
                type.fields().stream().map(field -> Fields.read(field, copy)).toArray();
        if (!Arrays.deepEquals(components, received) || copies.put(original, copy) != null) {
            throw noData(original);
        }
        return copy;
    }

    private Object copyObject(Object original, ValueClass type) throws ReflectiveOperationException {
        Object copy =
                remember(original, Objects.requireNonNull(type.constructor()).newInstance());
        for (Field field : type.fields()) { // A set in a cycle may ask for the hash code before the copy is complete.
            field.set(copy, Fields.read(field, original));
        }
        if (Containers.isContainer(original.getClass())) {
            copyFields(original, copy, type);
        } else if (depth >= MAX_DEPTH) {
            postponed.add(() -> copyFields(original, copy, type));
        } else {
            depth++;
            copyFields(original, copy, type);
            depth--;
        }
        return copy;
    }

    /** The transient fields of a collection hold its contents or its views. */
    private void copyFields(Object original, Object copy, ValueClass type) {
        boolean isContainer = Containers.isContainer(original.getClass());
        for (Field field : type.fields()) {
            Object content = Fields.read(field, original);
            if (type.kind() == Kind.LAZY_CONTAINER && field.getType().isPrimitive()) {
                continue; // A flush changes the flags of a lazy collection, but not its data.
            }
            boolean isView = isContainer
                    && Fields.isTransient(field)
                    && !Fields.isFinal(field)
                    && content != null
                    && isView(content);
            Object copied = isView ? null : copyAs(field.getType(), content);
            try {
                field.set(copy, copied);
            } catch (IllegalAccessException e) {
                throw new IllegalArgumentException("cannot copy " + field, e);
            }
        }
    }

    /** Returns whether the copy of a container has other elements, keys or values than the original. */
    private boolean changesItems(Object container) {
        leaf(null, keysOf(container).size());
        return keysOf(container).stream().anyMatch(key -> copy(key) != key)
                || (container instanceof Map<?, ?> map
                        && map.values().stream().anyMatch(value -> copy(value) != value));
    }

    private static boolean isView(Object content) {
        Class<?> type = content.getClass();
        return content instanceof Collection
                && !(content instanceof List)
                && Classes.isJdk(type)
                && !Modifier.isPublic(type.getModifiers());
    }

    private Object copyContainer(Object original, ValueClass type) throws ReflectiveOperationException {
        if (original instanceof Queue && !Modifier.isPublic(original.getClass().getModifiers())) {
            throw noData(original);
        } else if (type.method() != null) {
            Object clone = remember(original, type.call(original));
            copyFields(original, clone, type);
            if (changesItems(original)) {
                if (clone instanceof Map<?, ?> map) {
                    map.clear();
                } else {
                    ((Collection<?>) clone).clear();
                }
                fill(original, clone);
            }
            copyFields(original, clone, type); // An overridden add method may have counted.
            return clone;
        }
        Object wrapped = JdkCollections.unwrap(original);
        if (original instanceof Set
                && wrapped instanceof Map
                && original.getClass().getSimpleName().equals("SetFromMap")) {
            Map<Object, Boolean> backing = (Map<Object, Boolean>) copyAs(Map.class, wrapped);
            if (backing != null && backing != wrapped) {
                backing.clear();
                return fill(original, Collections.newSetFromMap(backing));
            }
        }
        boolean isSameKind = wrapped != original && (original instanceof Map) == (wrapped instanceof Map);
        Object copy = isSameKind ? Objects.requireNonNull(copy(wrapped)) : fill(original, emptyLike(original));
        return remember(original, JdkCollections.isUnmodifiable(original) ? JdkCollections.unmodifiable(copy) : copy);
    }

    private static Object emptyLike(Object original) throws ReflectiveOperationException {
        if (original instanceof PriorityQueue<?> queue) {
            return new PriorityQueue<>(queue.comparator());
        } else if (original instanceof ConcurrentHashMap.KeySetView) {
            return ConcurrentHashMap.newKeySet();
        }
        return Modifier.isPublic(original.getClass().getModifiers())
                        && original.getClass().getEnclosingClass() == null
                ? original.getClass().getConstructor().newInstance()
                : standIn(original);
    }

    private static Object standIn(Object original) {
        if (original instanceof Map) {
            return original instanceof SortedMap<?, ?> sorted
                    ? new TreeMap<>((Comparator<Object>) sorted.comparator())
                    : new LinkedHashMap<>();
        } else if (original instanceof SortedSet<?> sorted) {
            return new TreeSet<>((Comparator<Object>) sorted.comparator());
        }
        return original instanceof Set ? new LinkedHashSet<>() : new ArrayList<>();
    }

    private Object fill(Object original, Object empty) {
        remember(original, empty);
        if (original instanceof Map<?, ?> map) {
            leaf(null, map.size());
            map.forEach((key, value) -> ((Map<@Nullable Object, @Nullable Object>) empty).put(copy(key), copy(value)));
        } else {
            Collection<?> elements = (Collection<?>) original;
            leaf(null, elements.size());
            elements.forEach(element -> ((Collection<@Nullable Object>) empty).add(copy(element)));
        }
        return empty;
    }
}
