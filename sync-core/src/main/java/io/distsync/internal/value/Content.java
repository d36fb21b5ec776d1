package io.distsync.internal.value;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of an object at one moment, field by field. It shows whether the object was changed in place, and whether a
 * copy is complete. The {@code equals} method of an application's class shows neither, because it may compare only an id.
 *
 * <p>The content of an object with unreadable parts, such as a lock, is unknown and matches nothing.
 */
public final class Content {

    private static final Content UNKNOWN = new Content(null, 0);

    private static final ClassValue<Boolean> HAS_EQUALS_THROUGHOUT = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getTypeParameters().length == 0 && hasEqualsThroughout(type, new HashSet<>());
        }
    };

    private final @Nullable Object root;

    /** The number of additional references to mutable parts. A codec turns each of them into a separate object. */
    private final int aliases;

    private Content(@Nullable Object root, int aliases) {
        this.root = root;
        this.aliases = aliases;
    }

    /** Records the current content of the object. */
    public static Content of(Object value) {
        try {
            Recorder recorder = new Recorder();
            Object root = recorder.record(value);
            return recorder.isComplete ? new Content(root, recorder.aliases) : UNKNOWN;
        } catch (RuntimeException | LinkageError | StackOverflowError e) { // as in Mutability
            return UNKNOWN;
        }
    }

    /** Returns whether an object has the content of an immutable one. */
    public static boolean isSame(Object immutable, Object other) {
        // An equals method may ignore a field, but a difference that it finds is real, and much faster to find.
        boolean differs =
                immutable != other && HAS_EQUALS_THROUGHOUT.get(immutable.getClass()) && !immutable.equals(other);
        return immutable == other || (!differs && of(immutable).matches(other));
    }

    private static boolean hasEqualsThroughout(Type type, Set<Type> visited) {
        if (type instanceof ParameterizedType generic) {
            return Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                    .allMatch(part -> hasEqualsThroughout(part, visited));
        }
        if (!(type instanceof Class<?> declared)) {
            return false;
        }
        return declared.isPrimitive()
                || declared.isEnum()
                || !visited.add(declared)
                || (ApplicationFields.definesEquals(declared)
                        && ApplicationFields.of(declared).stream()
                                .allMatch(field -> hasEqualsThroughout(field.getGenericType(), visited)));
    }

    /** Returns whether all parts of the object were readable. */
    public boolean isKnown() {
        return root != null;
    }

    /** Returns whether the object has this content now. The order of a set or a map counts if the object's defines one. */
    public boolean matches(Object value) {
        Content other = isKnown() ? of(value) : UNKNOWN;
        return other.isKnown() && aliases == other.aliases && match(root, other.root);
    }

    private static boolean match(@Nullable Object recorded, @Nullable Object current) {
        return (recorded instanceof Node one && current instanceof Node other)
                ? one.matches(other)
                : Objects.deepEquals(recorded, current);
    }

    private static int hash(@Nullable Object part) {
        if (part instanceof Node node) {
            return node.hash;
        }
        return part != null && part.getClass().isArray()
                ? Arrays.deepHashCode(new Object[] {part})
                : Objects.hashCode(part);
    }

    /** An object with parts. Each part is a node, a constant or the copy of a primitive array. */
    private static final class Node {

        private final Object kind;
        private final List<@Nullable Object> parts;
        private final boolean isOrdered;

        /** Independent of the order of the parts. */
        private final int hash;

        private @Nullable Node lastMatch;

        Node(Object kind, List<@Nullable Object> parts, boolean isOrdered) {
            this.kind = kind;
            this.parts = parts;
            this.isOrdered = isOrdered;
            int sum = 0;
            for (Object part : parts) {
                int spread = hash(part) * 0x9E3779B9;
                sum += spread ^ (spread >>> 16);
            }
            this.hash = sum;
        }

        boolean matches(Node current) {
            boolean matches = current.lastMatch == this
                    || (hash == current.hash
                            && kind.equals(current.kind)
                            && parts.size() == current.parts.size()
                            && (matchesInOrder(current) || (!current.isOrdered && matchesInAnyOrder(current))));
            current.lastMatch = matches ? this : null; // compares a shared part only once
            return matches;
        }

        private boolean matchesInOrder(Node current) {
            for (int i = 0; i < parts.size(); i++) {
                if (!match(parts.get(i), current.parts.get(i))) {
                    return false;
                }
            }
            return true;
        }

        private boolean matchesInAnyOrder(Node current) {
            Map<Integer, Deque<Integer>> unmatched = new HashMap<>();
            for (int i = 0; i < parts.size(); i++) {
                unmatched
                        .computeIfAbsent(hash(parts.get(i)), unused -> new ArrayDeque<>(1))
                        .add(i);
            }
            for (Object part : current.parts) {
                Deque<Integer> candidates = unmatched.get(hash(part));
                if (candidates == null || !removeMatch(candidates.iterator(), part)) {
                    return false;
                }
            }
            return true;
        }

        private boolean removeMatch(Iterator<Integer> candidates, @Nullable Object part) {
            while (candidates.hasNext()) {
                if (match(parts.get(candidates.next()), part)) {
                    candidates.remove();
                    return true;
                }
            }
            return false;
        }
    }

    /** Stands for a reference to the enclosing object at this depth. */
    private record Cycle(int depth) {}

    private static final class Recorder {

        private final IdentityHashMap<Object, Object> recorded = new IdentityHashMap<>(4);
        private boolean isComplete = true;
        private int aliases;
        private int depth;

        @Nullable
        Object record(@Nullable Object value) {
            if (value == null || value instanceof String || !isComplete) {
                return value;
            }
            if (ApplicationFields.isLeaf(value.getClass()) && !isHolder(value)) {
                return recordLeaf(value);
            }
            Object known = recorded.putIfAbsent(value, new Cycle(depth));
            if (known != null) {
                aliases += Mutability.isImmutable(value) ? 0 : 1;
                return known;
            }
            depth++;
            Object content = recordComposite(value);
            depth--;
            recorded.put(value, content);
            return content;
        }

        private static boolean isHolder(Object value) {
            return value instanceof Optional || value instanceof AtomicReference || value instanceof Map.Entry;
        }

        @SuppressWarnings("JavaUtilDate") // applications use it
        private Object recordLeaf(Object value) {
            if (value instanceof Pattern pattern) {
                return List.of(Pattern.class, pattern.pattern(), pattern.flags());
            }
            if (Mutability.isConstant(value.getClass()) || value.getClass() == Object.class) {
                return value instanceof URL ? textOf(value) : value; // URL.equals resolves host names
            }
            if (value instanceof Date date) {
                return List.of(date.getClass(), date.clone());
            }
            if (value instanceof Calendar calendar) {
                return calendar.clone();
            }
            isComplete = value instanceof Number || value instanceof CharSequence || value instanceof AtomicBoolean;
            return isComplete ? textOf(value) : value;
        }

        private static Object textOf(Object value) {
            return List.of(value.getClass(), value.toString());
        }

        private Object recordComposite(Object value) {
            Class<?> type = value.getClass();
            if (type.isArray()) {
                return value instanceof Object[] array ? sequence(type, array) : copyOfPrimitives(value);
            }
            if (ApplicationFields.isJdk(type)) {
                return recordContainer(value);
            }
            List<@Nullable Object> parts = new ArrayList<>();
            if (value instanceof Collection || value instanceof Map) {
                parts.add(recordContainer(value));
            } else if (!ApplicationFields.isComplete(type)) {
                isComplete = false;
            }
            for (Field field : ApplicationFields.of(type)) {
                parts.add(record(ApplicationFields.get(field, value)));
            }
            return new Node(type, parts, true);
        }

        private Node recordContainer(Object value) {
            List<@Nullable Object> parts = new ArrayList<>();
            if (value instanceof Map<?, ?> map) {
                map.forEach((key, each) -> parts.add(sequence(Map.Entry.class, key, each)));
                return new Node(kindOf(map), parts, isOrdered(map.keySet()));
            }
            if (value instanceof Collection<?> elements) {
                elements.forEach(element -> parts.add(record(element)));
                return new Node(kindOf(elements), parts, isOrdered(elements));
            }
            if (value instanceof Map.Entry<?, ?> entry) {
                return sequence(Map.Entry.class, entry.getKey(), entry.getValue());
            }
            Object held =
                    value instanceof Optional<?> optional ? optional.orElse(null) : ((AtomicReference<?>) value).get();
            return sequence(value.getClass(), held);
        }

        private Node sequence(Class<?> kind, @Nullable Object... values) {
            List<@Nullable Object> parts = new ArrayList<>(values.length);
            for (Object value : values) {
                parts.add(record(value));
            }
            return new Node(kind, parts, true);
        }

        private static Object copyOfPrimitives(Object array) {
            int length = Array.getLength(array);
            Object copy = Array.newInstance(array.getClass().getComponentType(), length);
            System.arraycopy(array, 0, copy, 0, length);
            return copy;
        }

        private static boolean isOrdered(Collection<?> elements) {
            return !(elements instanceof Set) || elements.spliterator().hasCharacteristics(Spliterator.ORDERED);
        }

        /** Returns what decides how a container behaves, apart from its elements. */
        private static Object kindOf(Object container) {
            if (container instanceof SortedMap<?, ?> map) {
                return Arrays.asList(SortedMap.class, map.comparator());
            }
            if (container instanceof SortedSet<?> set) {
                return Arrays.asList(SortedSet.class, set.comparator());
            }
            if (container instanceof PriorityQueue<?> queue) {
                return Arrays.asList(PriorityQueue.class, queue.comparator());
            }
            if (container instanceof Map) {
                return container instanceof IdentityHashMap ? IdentityHashMap.class : Map.class;
            }
            return container instanceof Set ? Set.class : Collection.class;
        }
    }
}
