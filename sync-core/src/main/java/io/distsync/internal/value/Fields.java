package io.distsync.internal.value;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists and reads the instance fields of a class. The lists include transient, synthetic, shadowed and inaccessible
 * fields. Listing throws a {@link LinkageError} if the type of a field is missing.
 */
public final class Fields {

    private static final ClassValue<List<Field>> BY_NAME = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Classes.hierarchy(type)
                    .flatMap(owner -> declaredBy(owner).sorted(Comparator.comparing(Field::getName)))
                    .collect(Collectors.toUnmodifiableList());
        }
    };

    private Fields() {}

    /**
     * Returns the fields of the class by name, followed by those of each superclass. The stored formats of cache keys and
     * values depend on this order.
     */
    public static List<Field> of(Class<?> type) {
        return BY_NAME.get(type);
    }

    /** Returns the fields of a record in the order of its canonical constructor. */
    public static List<Field> ofRecord(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .map(RecordComponent::getName)
                .map(name -> of(type).stream()
                        .filter(field -> field.getName().equals(name))
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    /** Returns the fields that the class itself declares, in the order of the JVM. */
    static Stream<Field> declaredBy(Class<?> owner) {
        return Stream.of(owner.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()));
    }

    /** Returns the value of a field that is accessible. */
    public static @Nullable Object read(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }

    /** Returns the value of a field that no code has assigned: null, zero or false. */
    public static @Nullable Object initialValue(Field field) {
        return field.getType().isPrimitive() ? Array.get(Array.newInstance(field.getType(), 1), 0) : null;
    }

    public static boolean isFinal(Field field) {
        return Modifier.isFinal(field.getModifiers());
    }

    public static boolean isTransient(Field field) {
        return Modifier.isTransient(field.getModifiers());
    }

    /** Returns whether a field looks like the place in which an object remembers its hash code. */
    public static boolean isHashCode(Field field) {
        return (field.getType() == int.class || field.getType() == Integer.class)
                && field.getName().toLowerCase(Locale.ROOT).contains("hash");
    }
}
