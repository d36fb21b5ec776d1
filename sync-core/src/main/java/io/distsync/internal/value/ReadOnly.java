package io.distsync.internal.value;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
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
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value with unmodifiable collections. An object with only final fields is built again through its constructor, so the given
 * value does not change. Beans, arrays and their contents stay as they are.
 *
 * @param isComplete whether no part of the value can change, provided that nobody keeps the given one
 */
public record ReadOnly<T>(T value, boolean isComplete) {

    /**
     * How to build an object of a class again.
     *
     * @param fields all fields, beginning with those that the constructor takes
     * @param convertible whether each field may hold unmodifiable collections
     */
    private record Shape(
            List<Field> fields,
            List<Boolean> convertible,
            @Nullable Constructor<?> constructor) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            Constructor<?> constructor = Stream.of(type.getDeclaredConstructors())
                    .filter(each -> Arrays.equals(
                            each.getParameterTypes(),
                            fieldsFor(each).stream()
                                    .limit(each.getParameterCount())
                                    .map(Field::getType)
                                    .toArray()))
                    .max(Comparator.comparingInt(Constructor::getParameterCount))
                    .filter(Constructor::trySetAccessible)
                    .orElse(null);
            List<Field> fields = constructor == null ? ApplicationFields.of(type) : fieldsFor(constructor);
            boolean admitsWrappers =
                    Classes.hierarchy(type).map(Class::getGenericSuperclass).allMatch(ValueTypes::admitWrappers);
            List<Boolean> convertible = fields.stream()
                    .map(field -> admitsWrappers
                            && !ApplicationFields.isTransient(field) // A getter may fill such a collection.
                            && ValueTypes.admitWrappers(field.getGenericType()))
                    .toList();
            return new Shape(fields, convertible, constructor);
        }
    };

    /** Returns the fields in the order of the parameters with their names, and then in that of their declaration. */
    private static List<Field> fieldsFor(Constructor<?> constructor) {
        List<String> names =
                Stream.of(constructor.getParameters()).map(Parameter::getName).toList();
        return ApplicationFields.of(constructor.getDeclaringClass()).stream()
                .sorted(Comparator.<Field>comparingInt(field ->
                                names.contains(field.getName()) ? names.indexOf(field.getName()) : names.size())
                        .thenComparingLong(field ->
                                Classes.hierarchy(field.getDeclaringClass()).count()))
                .toList();
    }

    /** Returns the read-only form of a value whose declared type {@linkplain ValueTypes#admitWrappers admits} it. */
    public static <T> ReadOnly<T> of(T value) {
        return new Conversion(true).run(value);
    }

    /** Returns the value with modifiable collections in place of unmodifiable wrappers. */
    public static <T> T undone(T value) {
        return new Conversion(false).run(value).value();
    }

    /** Each method returns its argument if that needs no change. */
    private static final class Conversion {

        private final boolean wraps;
        private boolean isComplete = true;

        /** Keeps two references to one object together. An object whose conversion has not ended maps to this instance. */
        private final IdentityHashMap<Object, Object> converted = new IdentityHashMap<>(4);

        Conversion(boolean wraps) {
            this.wraps = wraps;
        }

        @SuppressWarnings("unchecked") // The declared type admits the converted collections.
        <T> ReadOnly<T> run(T value) {
            try {
                T result = (T) Objects.requireNonNull(convert(value));
                return new ReadOnly<>(result, isComplete);
            } catch (RuntimeException | LinkageError | StackOverflowError e) { // as in Mutability
                return new ReadOnly<>(value, false);
            }
        }

        private @Nullable Object convert(@Nullable Object part) {
            if (part == null || part instanceof String || Mutability.isAlwaysImmutable(part.getClass())) {
                return part;
            } else if (Mutability.isBuiltOfFinalFields(part.getClass())) {
                return convertOnce(part);
            } else if (part instanceof Optional<?> optional) {
                Object held = convert(optional.orElse(null));
                return held == optional.orElse(null) ? part : Optional.ofNullable(held);
            } else if (Classes.isJdk(part.getClass()) && part instanceof Map<?, ?> map) {
                return convertMap(map);
            } else if (Classes.isJdk(part.getClass())
                    && (part instanceof List || part instanceof Set || isWrapper(part))) {
                return convertCollection((Collection<?>) part);
            }
            isComplete &= Mutability.isImmutable(part);
            return part;
        }

        /** Adds the converted parts to the list, and returns whether any of them has changed. */
        private boolean convertAll(Collection<?> parts, List<@Nullable Object> results) {
            boolean hasChanged = false;
            for (Object part : parts) {
                Object result = convert(part);
                results.add(result);
                hasChanged |= result != part;
            }
            return hasChanged;
        }

        @SuppressWarnings("unchecked") // The comparator receives equal elements.
        private Collection<?> convertCollection(Collection<?> original) {
            List<@Nullable Object> elements = new ArrayList<>(original.size());
            Collection<?> result = original;
            if (convertAll(original, elements) || (!wraps && isWrapper(original))) {
                if (original instanceof SortedSet<?> sorted) {
                    Set<@Nullable Object> set = new TreeSet<>((Comparator<Object>) sorted.comparator());
                    set.addAll(elements);
                    result = set;
                } else {
                    result = original instanceof Set ? new LinkedHashSet<>(elements) : elements;
                }
            }
            if (!needsWrapper(result)) {
                return result;
            } else if (result instanceof NavigableSet<?> sorted) {
                return Collections.unmodifiableNavigableSet(sorted);
            }
            return result instanceof Set<?> set
                    ? Collections.unmodifiableSet(set)
                    : Collections.unmodifiableList((List<?>) result);
        }

        @SuppressWarnings("unchecked") // The comparator receives equal keys.
        private Map<?, ?> convertMap(Map<?, ?> original) {
            List<@Nullable Object> keys = new ArrayList<>(original.size());
            List<@Nullable Object> values = new ArrayList<>(original.size());
            boolean hasOtherKeys = convertAll(original.keySet(), keys);
            Map<?, ?> result = original;
            if (convertAll(original.values(), values) || hasOtherKeys || (!wraps && isWrapper(original))) {
                Map<@Nullable Object, @Nullable Object> copy = original instanceof SortedMap<?, ?> sorted
                        ? new TreeMap<>((Comparator<Object>) sorted.comparator())
                        : new LinkedHashMap<>();
                Iterator<@Nullable Object> value = values.iterator();
                keys.forEach(key -> copy.put(key, value.next()));
                result = copy;
            }
            if (!needsWrapper(result)) {
                return result;
            }
            return result instanceof NavigableMap<?, ?> sorted
                    ? Collections.unmodifiableNavigableMap(sorted)
                    : Collections.unmodifiableMap(result);
        }

        private boolean needsWrapper(Object container) {
            return wraps && !isWrapper(container) && !Mutability.isImmutableContainer(container.getClass());
        }

        private static boolean isWrapper(Object container) {
            return container.getClass().getName().startsWith("java.util.Collections$Unmodifiable");
        }

        private Object convertOnce(Object original) {
            Object known = converted.putIfAbsent(original, this);
            if (known == this) {
                throw new IllegalArgumentException("a constructor cannot build a cycle");
            }
            Object result = known != null ? known : convertObject(original);
            converted.put(original, result);
            return result;
        }

        private Object convertObject(Object original) {
            Shape shape = SHAPES.get(original.getClass());
            @Nullable Object[] parts = new Object[shape.fields().size()];
            boolean hasChanged = false;
            for (int i = 0; i < parts.length; i++) {
                Object part = Fields.read(shape.fields().get(i), original);
                if (shape.convertible().get(i)) {
                    parts[i] = convert(part);
                    hasChanged |= parts[i] != part;
                } else {
                    parts[i] = part;
                    isComplete &= part == null || Mutability.isImmutable(part);
                }
            }
            Object rebuilt = hasChanged ? rebuild(shape, parts) : original;
            isComplete &= rebuilt != null;
            return rebuilt == null ? original : rebuilt;
        }

        /** Returns {@code null} unless the constructor keeps each part, or an equal one. */
        private @Nullable Object rebuild(Shape shape, @Nullable Object[] parts) {
            Constructor<?> constructor = shape.constructor();
            if (constructor == null) {
                return null;
            }
            try {
                Object rebuilt = constructor.newInstance(Arrays.copyOf(parts, constructor.getParameterCount()));
                for (int i = 0; i < parts.length; i++) {
                    Field field = shape.fields().get(i);
                    Object kept = Fields.read(field, rebuilt);
                    if (!Objects.deepEquals(kept, parts[i])) {
                        return null;
                    }
                    if (wraps
                            && kept != parts[i]
                            && convert(kept) != kept) { // The constructor has copied or derived it.
                        boolean mayBeFilledLater = i >= constructor.getParameterCount()
                                && (Map.of().equals(kept)
                                        || Set.of().equals(kept)
                                        || List.of().equals(kept));
                        if (rebuilt instanceof Record
                                || mayBeFilledLater
                                || !shape.convertible().get(i)) {
                            isComplete = false;
                        } else {
                            field.set(rebuilt, parts[i]);
                        }
                    }
                }
                return rebuilt;
            } catch (ReflectiveOperationException e) { // For example, the constructor sorts its argument.
                return null;
            }
        }
    }
}
