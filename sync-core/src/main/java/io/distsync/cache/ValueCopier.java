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
import java.util.ArrayList;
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
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the data of one value in memory, and shares the parts that are no data, such as clients, locks and counters. */
@SuppressWarnings({"unchecked", "ReferenceEquality"}) // A copy has the class of its original, or is that original.
final class ValueCopier {

    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Boolean> opaque = new IdentityHashMap<>();
    private final ConstantSearch constants = new ConstantSearch(List.of());
    private final @Nullable List<@Nullable Object> leaves;

    private ValueCopier(@Nullable List<@Nullable Object> leaves) {
        this.leaves = leaves;
    }

    /** Returns a copy, or the value itself if it has nothing to copy. */
    static <V> V copyOf(V value) {
        return (V) Objects.requireNonNull(new ValueCopier(null).copy(value));
    }

    /** Returns whether two values have the same data, and share the same other parts. */
    static boolean isSame(Object first, Object second) {
        List<@Nullable Object> ofFirst = new ArrayList<>();
        List<@Nullable Object> ofSecond = new ArrayList<>();
        new ValueCopier(ofFirst).copy(first);
        new ValueCopier(ofSecond).copy(second);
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
            throw new IllegalArgumentException(
                    "cannot copy a " + original.getClass().getName(), e);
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
        return switch (type.kind()) {
            case OPAQUE -> share(original);
            case ARRAY -> copyArray(original);
            case OPTIONAL -> ((Optional<?>) original).map(this::copy);
            case CLONED -> leaf(remember(original, call(type, original)), original);
            case CONTAINER -> copyContainer(original, type);
            case LAZY_CONTAINER ->
                call(type, original).equals(true) ? fill(original, standIn(original)) : share(original);
            case LAZY_ENTITY -> {
                Object target = call(type, original);
                yield target.getClass().isInstance(original) ? copy(target) : share(original);
            }
            case DATA, PLAIN ->
                constants.fieldOf(original) != null || (type.kind() == Kind.PLAIN && hasOpaquePart(original))
                        ? share(original)
                        : original instanceof Record ? copyRecord(original, type) : copyObject(original, type);
        };
    }

    private static Object call(ValueClass type, Object target) throws ReflectiveOperationException {
        return Objects.requireNonNull(type.method()).invoke(target);
    }

    private Object remember(Object original, Object copy) {
        copies.put(original, copy);
        return copy;
    }

    /** The search ends at an entity, whose copy shares such parts. */
    private boolean hasOpaquePart(@Nullable Object part) {
        if (part == null || isImmutable(part)) {
            return false;
        }
        Boolean known = opaque.putIfAbsent(part, false);
        if (known != null) {
            return known;
        }
        ValueClass type = ValueClass.of(part);
        Stream<?> parts = switch (type.kind()) {
            case OPTIONAL -> ((Optional<?>) part).stream();
            case ARRAY -> part instanceof Object[] array ? Stream.of(array) : Stream.empty();
            case CONTAINER -> (part instanceof Map<?, ?> map ? map.values() : Containers.elements(part)).stream();
            case PLAIN ->
                constants.fieldOf(part) != null
                        ? Stream.empty()
                        : type.fields().stream()
                                .filter(field -> !Fields.isTransient(field))
                                .map(field -> Fields.read(field, part));
            default -> Stream.empty();
        };
        boolean found = type.kind() == Kind.OPAQUE || parts.anyMatch(this::hasOpaquePart);
        opaque.put(part, found);
        return found;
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
        return declared.isInstance(copy) ? copy : original;
    }

    private Object copyRecord(Object original, ValueClass type) throws ReflectiveOperationException {
        @Nullable Object[] components = new Object[type.fields().size()];
        for (int i = 0; i < components.length; i++) {
            Field field = type.fields().get(i);
            components[i] = copyAs(field.getType(), Fields.read(field, original));
        }
        return remember(original, Objects.requireNonNull(type.constructor()).newInstance(components));
    }

    private Object copyObject(Object original, ValueClass type) throws ReflectiveOperationException {
        Object copy =
                remember(original, Objects.requireNonNull(type.constructor()).newInstance());
        for (Field field : type.fields()) { // A set in a cycle may ask for the hash code before the copy is complete.
            field.set(copy, Fields.read(field, original));
        }
        copyFields(original, copy, type);
        return copy;
    }

    /** The transient fields of an entity tie it to its session, and those of a collection hold its contents or its views. */
    private void copyFields(Object original, Object copy, ValueClass type) throws ReflectiveOperationException {
        for (Field field : type.fields()) {
            Object content = Fields.read(field, original);
            if (!Fields.isTransient(field)) {
                field.set(copy, copyAs(field.getType(), content));
            } else if (Containers.isContainer(original.getClass())
                    || (content != null && Containers.isContainer(content.getClass()))) {
                boolean isView = !Fields.isFinal(field) && content != null && isView(content);
                field.set(copy, isView ? null : copyAs(field.getType(), content));
            }
        }
    }

    private static boolean isView(Object content) {
        Class<?> type = content.getClass();
        return content instanceof Collection
                && !(content instanceof List)
                && Classes.isJdk(type)
                && !Modifier.isPublic(type.getModifiers());
    }

    private Object copyContainer(Object original, ValueClass type) throws ReflectiveOperationException {
        if (original instanceof BlockingQueue) {
            return Objects.requireNonNull(share(original));
        } else if (type.method() != null) {
            Object clone = remember(original, call(type, original));
            copyFields(original, clone, type);
            return refill(clone);
        }
        Object wrapped = JdkCollections.unwrap(original);
        boolean isSameKind = wrapped != original && (original instanceof Map) == (wrapped instanceof Map);
        Object copy = isSameKind ? Objects.requireNonNull(copy(wrapped)) : fill(original, emptyLike(original));
        return remember(original, JdkCollections.isUnmodifiable(original) ? JdkCollections.unmodifiable(copy) : copy);
    }

    private static Object emptyLike(Object original) throws ReflectiveOperationException {
        if (original instanceof PriorityQueue<?> queue) {
            return new PriorityQueue<>(queue.comparator());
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

    /** Replaces the contents of a clone, and leaves it alone if they are all immutable. */
    private Object refill(Object clone) {
        List<@Nullable Object> items = new ArrayList<>();
        if (clone instanceof Map<?, ?> map) {
            map.forEach((key, value) -> Collections.addAll(items, key, value));
        } else {
            items.addAll((Collection<?>) clone);
        }
        leaf(null, items.size());
        boolean differs = false;
        for (int i = 0; i < items.size(); i++) {
            Object copy = copy(items.get(i));
            differs |= copy != items.set(i, copy);
        }
        if (differs && clone instanceof Map<?, ?> map) {
            map.clear();
            for (int i = 0; i < items.size(); i += 2) {
                ((Map<@Nullable Object, @Nullable Object>) map).put(items.get(i), items.get(i + 1));
            }
        } else if (differs) {
            ((Collection<?>) clone).clear();
            ((Collection<@Nullable Object>) clone).addAll(items);
        }
        return clone;
    }
}
