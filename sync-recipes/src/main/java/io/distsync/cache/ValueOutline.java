package io.distsync.cache;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distsync.cache.ValueClass.Kind;
import io.distsync.internal.recipe.cache.AccessOrder;
import io.distsync.internal.recipe.cache.ConstantSearch;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The least size of a value in JSON, and those of its traits that a comparison of stored fields does not cover:
 * constants, omitted fields, objects that occur twice, comparators, access order and JPA collections. The outline visits each object
 * once.
 */
final class ValueOutline {

    /** The quotes, the colon and one letter of a property name. */
    private static final int BYTES_PER_FIELD = 4;

    private final ConstantSearch constants = new ConstantSearch(List.of());
    private final IdentityHashMap<Object, Long> sizes = new IdentityHashMap<>();
    private final Set<Trait> traits = new HashSet<>();
    private final Set<Field> assigned = new HashSet<>();
    private final long minBytes;
    private boolean mayCopyAConstant;

    /**
     * Something that the copy of a value must have too.
     *
     * @param detail is compared, but never logged
     */
    record Trait(String description, @Nullable Object detail) {}

    ValueOutline(Object value) {
        minBytes = visit(value);
        assigned.forEach(field -> traits.add(new Trait("the value of the field '" + field.getName() + "'", field)));
    }

    /** Counts an object as often as it occurs, because JSON repeats it. */
    long minBytes() {
        return minBytes;
    }

    Set<Trait> traits() {
        return traits;
    }

    /** Returns whether an object is no constant, but has the class of one. */
    boolean mayCopyAConstant() {
        return mayCopyAConstant;
    }

    private long visit(@Nullable Object value) {
        if (value == null || value instanceof Enum) {
            return 1;
        } else if (value instanceof String text) {
            return 2L + text.length();
        } else if (value instanceof Optional<?> optional) {
            return visit(optional.orElse(null));
        }
        Class<?> type = value.getClass();
        boolean container = Containers.isContainer(type);
        if (!container && Classes.isJdk(type)) {
            return 1;
        }
        Long known = sizes.putIfAbsent(value, 1L);
        if (known != null) {
            if (!container && !Classes.hasEquals(type)) {
                traits.add(new Trait("the identity of a " + type.getName() + " that occurs twice", null));
            }
            return known;
        }
        long size = Math.min(container ? visitContainer(value) : visitObject(value), Integer.MAX_VALUE);
        sizes.put(value, size);
        return size;
    }

    private long visitContainer(Object container) {
        if (container instanceof Map<?, ?> map) {
            if (AccessOrder.appliesTo(map)) {
                traits.add(new Trait("the access order of a map", null));
            }
            return visitAll(map.keySet()) + visitAll(map.values());
        }
        return container instanceof Collection || container instanceof Object[]
                ? visitAll(Containers.elements(container))
                : Array.getLength(container);
    }

    private long visitAll(Collection<?> items) {
        Spliterator<?> spliterator = items.spliterator(); // reveals a comparator even through a wrapper
        Comparator<?> comparator =
                spliterator.hasCharacteristics(Spliterator.SORTED) ? spliterator.getComparator() : null;
        if (comparator != null) {
            traits.add(new Trait("the comparator of a set or map", comparator.getClass()));
        }
        long size = 1;
        for (Object item : items) {
            size += visit(item);
        }
        return size;
    }

    private long visitObject(Object object) {
        Field constant = constants.fieldOf(object);
        if (constant != null || ConstantSearch.mayBeUnnamed(object.getClass())) {
            String name = constant == null ? "a " + object.getClass().getName() : "the constant '" + constant + "'";
            traits.add(new Trait("the identity of " + name, System.identityHashCode(object)));
            return 1;
        }
        mayCopyAConstant |= constants.candidates(object.getClass()).stream()
                .map(ConstantSearch::valueOf)
                .anyMatch(object.getClass()::isInstance);
        long size = 1;
        for (Field field : Fields.of(object.getClass())) {
            if (!field.trySetAccessible() || Fields.isHashCode(field)) {
                continue;
            }
            Object content = Fields.read(field, object);
            if (Fields.isTransient(field) || field.isAnnotationPresent(JsonIgnore.class)) {
                traits.add(new Trait("the value of the field '" + field + "'", summary(content)));
            } else if (!Objects.equals(Fields.initialValue(field), content)) {
                assigned.add(field);
                if (content != null && ValueClass.of(content).kind() == Kind.LAZY_CONTAINER && isMapped(field)) {
                    traits.add(new Trait("the JPA collection in the field '" + field + "'", null));
                }
                size += BYTES_PER_FIELD + visit(content);
            }
        }
        return size;
    }

    /** Hibernate treats an entity with another collection as changed. Any other class has only borrowed the collection. */
    private static boolean isMapped(Field field) {
        return Stream.of(field.getDeclaringClass().getAnnotations())
                .anyMatch(annotation ->
                        annotation.annotationType().getPackageName().equals("jakarta.persistence"));
    }

    /** Reduces an object without {@code equals}, such as a lock, to its class. */
    private static @Nullable Object summary(@Nullable Object content) {
        if (content != null && content.getClass().isArray()) {
            return Arrays.deepHashCode(new Object[] {content});
        }
        return content == null || Classes.hasEquals(content.getClass()) ? content : content.getClass();
    }
}
