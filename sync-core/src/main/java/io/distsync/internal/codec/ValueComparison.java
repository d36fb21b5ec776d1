package io.distsync.internal.codec;

import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Content;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Field;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its decoded copy, field by field. It does not trust {@code equals} outside the JDK, because
 * many classes have none or compare only an id. An instance serves one comparison.
 *
 * <p>This class tolerates no conversion and knows no codec. {@link JsonComparison} relaxes it.
 */
class ValueComparison {

    /** The pairs that match or are being compared. They end the recursion in a cycle. */
    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();

    /**
     * The first part that differs. The path and the reason contain names and types, but no values.
     *
     * @param changesClass whether the part is read as an instance of another class
     */
    record Difference(String path, String reason, boolean changesClass) {

        Difference(String path, String reason) {
            this(path, reason, false);
        }

        /** Returns whether the compared value or its elements differ, but neither their class nor a property of theirs. */
        boolean isOfContent() {
            return !changesClass && path.replace("[]", "").isEmpty();
        }

        Difference in(String parent) {
            return new Difference(
                    parent + (path.isEmpty() || path.startsWith("[") ? "" : ".") + path, reason, changesClass);
        }

        @Override
        public String toString() {
            return (path.isEmpty() ? "the value " : "property '" + path + "' ") + reason;
        }
    }

    /** Returns the first difference, or {@code null} if the copy matches. */
    final @Nullable Difference compare(@Nullable Object written, @Nullable Object read) {
        if (written == read) {
            return null;
        }
        if (written == null || read == null) {
            return acceptsConversion(written, read) ? null : changed(written, read);
        }
        if (written instanceof Optional<?> one && read instanceof Optional<?> other) {
            return compare(one.orElse(null), other.orElse(null));
        }
        if (written instanceof AtomicReference<?> one && read instanceof AtomicReference<?> other) {
            return compare(one.get(), other.get());
        }
        if (ApplicationFields.isLeaf(written.getClass())) {
            return areEqualLeaves(written, read) || acceptsConversion(written, read) ? null : changed(written, read);
        }
        if (visited.put(written, read) == read) {
            return null;
        }
        Difference difference = compareComposites(written, read);
        if (difference != null) {
            visited.remove(written);
        }
        return difference;
    }

    /** Returns whether the codec may turn the value into this different one. */
    boolean acceptsConversion(@Nullable Object written, @Nullable Object read) {
        return false;
    }

    /** Returns whether the copy may be another kind of collection, such as a list for a set. */
    boolean acceptsOtherCollection() {
        return false;
    }

    private static boolean areEqualLeaves(Object written, Object read) {
        if (written.getClass() != read.getClass()) {
            return written.equals(read) && read.equals(written);
        }
        if (written instanceof URL
                || !ApplicationFields.definesEquals(written.getClass())) { // URL.equals resolves host names
            boolean hasText = written instanceof Number
                    || written instanceof CharSequence
                    || written instanceof AtomicBoolean
                    || written instanceof Pattern
                    || written instanceof URL;
            return !hasText || written.toString().equals(read.toString());
        }
        return Objects.deepEquals(written, read);
    }

    private @Nullable Difference compareComposites(Object written, Object read) {
        if (written.getClass().isArray()
                && written.getClass().getComponentType().isPrimitive()) {
            return Objects.deepEquals(written, read) || acceptsConversion(written, read)
                    ? null
                    : changed(written, read);
        }
        Difference difference;
        if (written instanceof Map<?, ?> one && read instanceof Map<?, ?> other) {
            difference = compareMaps(one, other);
        } else if (Containers.isSequence(written) && Containers.isSequence(read)) {
            difference = compareCollections(Containers.elements(written), Containers.elements(read));
        } else if (written.getClass() == read.getClass()) {
            return compareObjects(written, read);
        } else {
            return acceptsConversion(written, read) ? null : changed(written, read);
        }
        Optional<String> lostOrder = difference != null && (read instanceof SortedMap || read instanceof SortedSet)
                ? Content.of(written).behaviourMissingFrom(read)
                : Optional.empty();
        if (lostOrder.isPresent()) {
            return new Difference("", "changes its order, because " + lostOrder.get());
        }
        if (difference == null && !acceptsOtherCollection() && !kind(written).equals(kind(read))) {
            return changed(written, read);
        }
        if (difference == null && ApplicationFields.extendsJdkCollection(written.getClass())) {
            return written.getClass() == read.getClass() ? compareFields(written, read) : changed(written, read);
        }
        return difference;
    }

    /** Compares two instances of one class. */
    @Nullable
    Difference compareObjects(Object written, Object read) {
        return compareFields(written, read);
    }

    final @Nullable Difference compareFields(Object written, Object read) {
        List<Field> fields = ApplicationFields.of(written.getClass());
        if (fields.isEmpty() && ApplicationFields.definesEquals(written.getClass()) && !written.equals(read)) {
            return changed(written, read); // the module of the class may hide its fields
        }
        for (Field field : fields) {
            Difference difference = compareField(field, written, read);
            if (difference != null) {
                return difference.in(field.getName());
            }
        }
        return null;
    }

    /** Compares one field of two instances of a class. */
    @Nullable
    Difference compareField(Field field, Object written, Object read) {
        Difference difference = compare(Fields.read(field, written), Fields.read(field, read));
        return difference == null || isCache(field, written, read) ? null : difference;
    }

    /** Returns whether a field that differs only caches the result of {@code hashCode} or {@code toString}. */
    private static boolean isCache(Field field, Object written, Object read) {
        if (written.getClass().isRecord() || !ApplicationFields.isScalar(field.getType()) || !written.equals(read)) {
            return false;
        }
        var unused = List.of(written.hashCode(), read.hashCode(), written.toString(), read.toString());
        return Objects.equals(Fields.read(field, written), Fields.read(field, read));
    }

    private @Nullable Difference compareMaps(Map<?, ?> written, Map<?, ?> read) {
        if (written.size() != read.size()) {
            return new Difference("", "is read back with " + read.size() + " of " + written.size() + " entries");
        }
        Difference difference = written instanceof SortedMap && read instanceof SortedMap
                ? compareInOrder(written.entrySet(), read.entrySet(), this::compareEntries)
                : compareInAnyOrder(written.entrySet(), read.entrySet(), Map.Entry::getKey, this::compareEntries);
        return difference == null ? null : difference.in("[]");
    }

    private @Nullable Difference compareEntries(Map.Entry<?, ?> written, Map.Entry<?, ?> read) {
        Object key = written.getKey();
        if (key != null && !(key instanceof String) && read.getKey() instanceof String) {
            return new Difference(
                    "",
                    "has a key of " + key.getClass().getName()
                            + " that is read back as a string; declare the type of the map's keys",
                    true);
        }
        Difference difference = compare(key, read.getKey());
        return difference != null ? difference : compare(written.getValue(), read.getValue());
    }

    private @Nullable Difference compareCollections(Collection<?> written, Collection<?> read) {
        if (written.size() != read.size()) {
            return new Difference("", "is read back with " + read.size() + " of " + written.size() + " elements");
        }
        boolean isOrdered = (written instanceof SortedSet && read instanceof SortedSet)
                || !(written instanceof Set || read instanceof Set || read instanceof PriorityQueue);
        Difference difference = isOrdered
                ? compareInOrder(written, read, this::compare)
                : compareInAnyOrder(written, read, element -> element, this::compare);
        return difference == null ? null : difference.in("[]");
    }

    private static <E> @Nullable Difference compareInOrder(
            Collection<? extends E> written,
            Collection<? extends E> read,
            BiFunction<E, E, @Nullable Difference> comparison) {
        Iterator<? extends E> others = read.iterator();
        for (E element : written) {
            Difference difference = comparison.apply(element, others.next());
            if (difference != null) {
                return difference;
            }
        }
        return null;
    }

    /** Pairs the elements by a hash of their content. Only an element that a conversion changed needs a search. */
    private static <E> @Nullable Difference compareInAnyOrder(
            Collection<? extends E> written,
            Collection<? extends E> read,
            Function<E, @Nullable Object> identity,
            BiFunction<E, E, @Nullable Difference> comparison) {
        Map<Integer, Deque<Optional<E>>> unmatched = new LinkedHashMap<>();
        for (E element : read) {
            unmatched
                    .computeIfAbsent(
                            ApplicationFields.contentHash(identity.apply(element)), hash -> new ArrayDeque<>(2))
                    .add(Optional.ofNullable(element));
        }
        List<E> converted = new ArrayList<>();
        for (E element : written) {
            Deque<Optional<E>> similar = unmatched.get(ApplicationFields.contentHash(identity.apply(element)));
            if (similar == null || similar.isEmpty() || removeMatch(element, similar, comparison) != null) {
                converted.add(element);
            }
        }
        Deque<Optional<E>> rest = new ArrayDeque<>();
        unmatched.values().forEach(rest::addAll);
        for (E element : converted) {
            Deque<Optional<E>> similar = unmatched.get(ApplicationFields.contentHash(identity.apply(element)));
            Difference difference = removeMatch(element, rest, comparison);
            if (difference != null) {
                Difference closest =
                        similar == null || similar.isEmpty() ? null : removeMatch(element, similar, comparison);
                return closest == null ? difference : closest;
            }
        }
        return null;
    }

    /** Removes the first candidate that matches. If none does, it returns the difference from the first candidate. */
    private static <E> @Nullable Difference removeMatch(
            E element, Deque<Optional<E>> candidates, BiFunction<E, E, @Nullable Difference> comparison) {
        Difference first = null;
        for (Iterator<Optional<E>> each = candidates.iterator(); each.hasNext(); ) {
            Difference difference = comparison.apply(element, each.next().orElse(null));
            if (difference == null) {
                each.remove();
                return null;
            }
            first = first == null ? difference : first;
        }
        return first;
    }

    /** Returns what decides how a container behaves, apart from its content. */
    private static List<Object> kind(Object container) {
        Comparator<?> order = container instanceof SortedMap<?, ?> map
                ? map.comparator()
                : container instanceof SortedSet<?> set
                        ? set.comparator()
                        : container instanceof PriorityQueue<?> queue ? queue.comparator() : null;
        return List.of(
                container instanceof Set,
                container.getClass().isArray(),
                order == null ? Comparable.class : order.getClass());
    }

    static Difference changed(@Nullable Object written, @Nullable Object read) {
        if (written != null && read != null && written.getClass() == read.getClass()) {
            return new Difference("", "(" + written.getClass().getTypeName() + ") is read back as another value");
        }
        if (HibernateValues.isProxy(written)) {
            return new Difference("", "is read back as " + typeOf(read) + HibernateValues.REMEDY, true);
        }
        boolean losesSubclass = read != null
                && !Classes.isJdk(read.getClass())
                && read.getClass().isInstance(written);
        return new Difference(
                "",
                "(" + typeOf(written) + ") is read back as " + typeOf(read)
                        + (losesSubclass ? "; name the subclasses with @JsonTypeInfo and @JsonSubTypes" : "")
                        + (written != null && read instanceof Map ? "; declare its class instead of Object" : ""),
                written != null && read != null && !(written instanceof Enum));
    }

    private static String typeOf(@Nullable Object value) {
        return value == null ? "null" : value.getClass().getTypeName();
    }
}
