package io.distsync.cache.internal.key;

import io.distsync.internal.value.Classes;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates objects with given field values. Only a record has its constructor called. */
final class Twins {

    private static final ClassValue<Optional<Constructor<?>>> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Optional<Constructor<?>> computeValue(Class<?> type) {
            try {
                return Optional.<Constructor<?>>of(
                                type.isRecord() ? Classes.canonicalConstructor(type) : Classes.allocator(type))
                        .filter(Constructor::trySetAccessible);
            } catch (ReflectiveOperationException | RuntimeException | LinkageError unavailable) {
                return Optional.empty();
            }
        }
    };

    private static final ClassValue<Boolean> GENERATED_EQUALS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.isRecord()
                        && Modifier.isFinal(
                                type.getMethod("equals", Object.class).getModifiers());
            } catch (NoSuchMethodException hiddenFromReflection) {
                return true;
            }
        }
    };

    private Twins() {}

    /** Returns whether the class is a record whose {@code equals} comes from the compiler, which declares it final. */
    static boolean hasGeneratedEquals(Class<?> type) {
        return GENERATED_EQUALS.get(type);
    }

    /** Returns an object with these values in these accessible fields, or {@code null} if there can be none. */
    static @Nullable Object of(Class<?> type, List<Field> fields, List<@Nullable Object> values) {
        Constructor<?> constructor = CONSTRUCTORS.get(type).orElse(null);
        if (constructor == null) {
            return null;
        }
        try {
            if (type.isRecord()) {
                List<String> names = fields.stream().map(Field::getName).toList();
                return constructor.newInstance(Stream.of(type.getRecordComponents())
                        .map(component -> values.get(names.indexOf(component.getName())))
                        .toArray());
            }
            Object twin = constructor.newInstance();
            for (int i = 0; i < fields.size(); i++) {
                fields.get(i).set(twin, values.get(i));
            }
            return twin;
        } catch (ReflectiveOperationException | IllegalArgumentException rejected) {
            return null;
        }
    }
}
