package io.distsync.internal.recipe.cache;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the fields of keys and values. */
public final class KeyAndValueFields {

    private static final ClassLoader PLATFORM = ClassLoader.getPlatformClassLoader();

    private static final ClassValue<List<Field>> INSTANCE_FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
                Arrays.stream(owner.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .sorted(Comparator.comparing(Field::getName))
                        .forEach(fields::add);
            }
            return List.copyOf(fields);
        }
    };

    private static final ClassValue<Boolean> HAS_EQUALS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return overrides(type, "equals", Object.class);
        }
    };

    private KeyAndValueFields() {}

    /** Returns the instance fields by name, those of a subclass first. The ids of keys depend on this order. */
    public static List<Field> of(Class<?> type) {
        return INSTANCE_FIELDS.get(type);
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

    /** Returns whether the field is final. */
    public static boolean isFinal(Field field) {
        return Modifier.isFinal(field.getModifiers());
    }

    /** Returns whether the field is transient. */
    public static boolean isTransient(Field field) {
        return Modifier.isTransient(field.getModifiers());
    }

    /** Returns whether a field looks like the place in which an object remembers its hash code. */
    public static boolean isHashCode(Field field) {
        return (field.getType() == int.class || field.getType() == Integer.class)
                && field.getName().toLowerCase(Locale.ROOT).contains("hash");
    }

    /** Returns whether the boot or the platform class loader has defined the class. */
    public static boolean isJdkClass(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader == PLATFORM;
    }

    /** Returns whether the class or a superclass overrides {@link Object#equals}. */
    public static boolean hasEquals(Class<?> type) {
        return HAS_EQUALS.get(type);
    }

    /** Returns whether the class or a superclass overrides a public method of {@link Object}. */
    public static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
        try {
            return type.getMethod(method, parameters).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException hiddenFromReflection) {
            return false;
        }
    }
}
