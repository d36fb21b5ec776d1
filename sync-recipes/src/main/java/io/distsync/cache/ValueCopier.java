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
import java.lang.reflect.InvocationTargetException;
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
import java.util.Iterator;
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

/** Copies the data of one value in memory, and shares the parts that are no data, such as clients, locks and counters. */
@SuppressWarnings({"unchecked", "ReferenceEquality"}) // A copy has the class of its original, or is that original.
final class ValueCopier {

    /** The fields of deeper objects are copied later, so that a long chain needs no large stack. */
    private static final int MAX_DEPTH = 100;

    private final Queue<Runnable> postponed = new ArrayDeque<>();
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Boolean> opaque = new IdentityHashMap<>();
    private final ConstantSearch constants = new ConstantSearch(List.of());
    private final @Nullable List<@Nullable Object> leaves;
    private int depth;

    private ValueCopier(@Nullable List<@Nullable Object> leaves) {
        this.leaves = leaves;
    }

    /** Returns a copy, or the value itself if it has nothing to copy. */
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
        while (!postponed.isEmpty()) {
            postponed.remove().run();
        }
        return copy;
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
            case INERT -> copyBuffer(original);
            case ENTRY -> {
                Map.Entry<?, ?> entry = (Map.Entry<?, ?>) original;
                Map.Entry<?, ?> copy = new AbstractMap.SimpleEntry<>(copy(entry.getKey()), copy(entry.getValue()));
                yield original instanceof AbstractMap.SimpleImmutableEntry
                        ? new AbstractMap.SimpleImmutableEntry<>(copy)
                        : copy;
            }
            case REBUILT -> rebuild(original, type);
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

    @SuppressWarnings("UnnecessaryStringBuilder") // The caller expects a builder.
    private @Nullable Object copyBuffer(Object original) {
        if (original instanceof StringBuilder text) {
            return leaf(remember(original, new StringBuilder(text)), text.toString());
        } else if (original instanceof ByteBuffer bytes) {
            ByteBuffer copy = bytes.hasArray()
                    ? ByteBuffer.wrap(bytes.array().clone()).slice(bytes.arrayOffset(), bytes.capacity())
                    : bytes.duplicate();
            return leaf(
                    remember(
                            original,
                            copy.order(bytes.order()).limit(bytes.limit()).position(bytes.position())),
                    original);
        }
        return share(original);
    }

    private static Object call(ValueClass type, Object target) throws ReflectiveOperationException {
        return Objects.requireNonNull(type.method()).invoke(target);
    }

    private Object remember(Object original, Object copy) {
        copies.put(original, copy);
        return copy;
    }

    /** The search ends at an entity, whose copy shares such parts. */
    private boolean hasOpaquePart(Object root) {
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        Queue<Object> open = new ArrayDeque<>(List.of(root));
        for (Object part = open.poll(); part != null; part = open.poll()) {
            Boolean known = opaque.get(part);
            if (Boolean.FALSE.equals(known) || isImmutable(part) || !visited.add(part)) {
                continue;
            } else if (known != null
                    || part instanceof ConcurrentMap
                    || ValueClass.of(part).kind() == Kind.OPAQUE) {
                opaque.put(root, true);
                return true;
            }
            partsOf(part).filter(Objects::nonNull).forEach(open::add);
        }
        visited.forEach(part -> opaque.put(part, false));
        return false;
    }

    private Stream<?> partsOf(Object whole) {
        ValueClass type = ValueClass.of(whole);
        return switch (type.kind()) {
            case OPTIONAL -> ((Optional<?>) whole).stream();
            case ARRAY -> whole instanceof Object[] array ? Stream.of(array) : Stream.empty();
            case CONTAINER -> (whole instanceof Map<?, ?> map ? map.values() : Containers.elements(whole)).stream();
            case PLAIN ->
                constants.fieldOf(whole) != null
                        ? Stream.empty()
                        : type.fields().stream()
                                .filter(field -> !Fields.isTransient(field)
                                        || field.getType()
                                                .getPackageName()
                                                .equals(whole.getClass().getPackageName()))
                                .map(field -> Fields.read(field, whole));
            default -> Stream.empty();
        };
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

    /** A record is shared if its constructor would transform the components once more. */
    private Object copyRecord(Object original, ValueClass type) throws ReflectiveOperationException {
        @Nullable
        Object[] components = type.fields().stream()
                .map(field -> copyAs(field.getType(), Fields.read(field, original)))
                .toArray();
        try {
            Object copy = Objects.requireNonNull(type.constructor()).newInstance(components);
            Object[] received = type.fields().stream()
                    .map(field -> Fields.read(field, copy))
                    .toArray();
            return remember(original, Arrays.deepEquals(components, received) ? copy : original);
        } catch (InvocationTargetException rejected) {
            return remember(original, original);
        }
    }

    private Object copyObject(Object original, ValueClass type) throws ReflectiveOperationException {
        Object copy =
                remember(original, Objects.requireNonNull(type.constructor()).newInstance());
        for (Field field : type.fields()) { // A set in a cycle may ask for the hash code before the copy is complete.
            field.set(copy, Fields.read(field, original));
        }
        if (depth >= MAX_DEPTH && !Containers.isContainer(original.getClass())) {
            postponed.add(() -> copyFields(original, copy, type));
            return copy;
        }
        depth++;
        copyFields(original, copy, type);
        depth--;
        Set<?> hashed = copy instanceof Map<?, ?> map ? map.keySet() : copy instanceof Set<?> set ? set : Set.of();
        return hashed.stream().allMatch(hashed::contains)
                ? copy
                : remember(original, original); // A key without equals has moved.
    }

    /** The transient fields of an entity tie it to its session, and those of a collection hold its contents or its views. */
    private void copyFields(Object original, Object copy, ValueClass type) {
        boolean isContainer = Containers.isContainer(original.getClass());
        for (Field field : type.fields()) {
            Object content = Fields.read(field, original);
            Object copied;
            if (content == null
                    || (isContainer && Fields.isTransient(field) && !Fields.isFinal(field) && isView(content))) {
                copied = null;
            } else if (Fields.isTransient(field)
                    && type.kind() == Kind.DATA
                    && !isContainer
                    && !Containers.isContainer(content.getClass())) {
                copied = copies.getOrDefault(content, content);
            } else {
                copied = copyAs(field.getType(), content);
            }
            try {
                field.set(copy, copied);
            } catch (IllegalAccessException e) {
                throw new IllegalArgumentException("cannot copy " + field, e);
            }
        }
    }

    private Object rebuild(Object original, ValueClass type) throws ReflectiveOperationException {
        Object copy = fill(original, standIn(original));
        Iterator<?> copied = itemsOf(copy).iterator();
        boolean isUnchanged = itemsOf(original).stream().allMatch(item -> item == copied.next());
        return remember(
                original,
                isUnchanged ? original : Objects.requireNonNull(type.method()).invoke(null, copy));
    }

    /** Returns the elements, or the keys and values in turn. */
    private static List<@Nullable Object> itemsOf(Object container) {
        List<@Nullable Object> items = new ArrayList<>();
        if (container instanceof Map<?, ?> map) {
            map.forEach((key, value) -> Collections.addAll(items, key, value));
        } else {
            items.addAll((Collection<?>) container);
        }
        return items;
    }

    private static boolean isView(Object content) {
        Class<?> type = content.getClass();
        return content instanceof Collection
                && !(content instanceof List)
                && Classes.isJdk(type)
                && !Modifier.isPublic(type.getModifiers());
    }

    private Object copyContainer(Object original, ValueClass type) throws ReflectiveOperationException {
        if (original instanceof BlockingQueue
                || (original instanceof Queue
                        && !Modifier.isPublic(original.getClass().getModifiers()))) {
            return Objects.requireNonNull(share(original));
        } else if (type.method() != null) {
            Object clone = remember(original, call(type, original));
            copyFields(original, clone, type);
            refill(clone);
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

    /** Replaces the contents of a clone, and leaves it alone if they are all immutable. */
    private void refill(Object clone) {
        List<@Nullable Object> items = itemsOf(clone);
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
    }
}
