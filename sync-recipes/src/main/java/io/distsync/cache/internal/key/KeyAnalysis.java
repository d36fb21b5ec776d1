package io.distsync.cache.internal.key;

import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the field values that identify a key of an application's class.
 *
 * <p>The analysis builds twins of the key with single fields changed, and asks {@code equals} about them. A field that
 * {@code equals} ignores counts as unassigned, so equal keys have the same parts. If a twin that has only these parts
 * equals the key, then all keys with the same parts are equal, because {@code equals} is transitive.
 */
final class KeyAnalysis {

    private final Object key;
    private final Class<?> type;
    private final List<Field> fields;
    private final List<@Nullable Object> values = new ArrayList<>();
    private boolean ambiguous;
    private boolean unstable;
    private boolean includesHashCode;

    /**
     * Analyzes a key.
     *
     * @throws IllegalArgumentException if the key has no readable identity
     */
    KeyAnalysis(Object key) {
        this.key = key;
        type = key.getClass();
        if (!Classes.hasEquals(type) && !Classes.overrides(type, "toString")) {
            throw KeyIds.unsuitable(type, "it does not override equals or toString");
        }
        fields = Fields.of(type).stream()
                .filter(field -> field.trySetAccessible() || isPart(field))
                .toList();
        if ((!type.isRecord() && fields.stream().noneMatch(KeyAnalysis::isPart))
                || !fields.stream().allMatch(Field::trySetAccessible)) {
            throw KeyIds.unsuitable(type, "its fields are not accessible");
        }
        int hashCode = key.hashCode(); // comes first, because it may assign a field
        fields.forEach(field -> values.add(Fields.read(field, key)));
        if (!Twins.hasGeneratedEquals(type)) {
            analyze(hashCode);
        }
    }

    /**
     * Returns an equal object of the most general concrete superclass, or else the key. A subclass that inherits its
     * {@code equals}, such as a proxy, thus has the id of the ordinary object.
     */
    static Object generalize(Object key) {
        Object general = key;
        for (Class<?> type = key.getClass().getSuperclass();
                type != null && Classes.hasEquals(type);
                type = type.getSuperclass()) {
            List<Field> fields = Fields.of(type);
            if (!Modifier.isAbstract(type.getModifiers())
                    && fields.stream().anyMatch(KeyAnalysis::isPart)
                    && fields.stream().allMatch(Field::trySetAccessible)) {
                List<@Nullable Object> values = new ArrayList<>();
                fields.forEach(field -> values.add(Fields.read(field, key)));
                Object twin = Twins.of(type, fields, values);
                general = twin != null && isSame(key, twin) ? twin : general;
            }
        }
        return general;
    }

    /** Returns the declared classes of the {@link #parts}, with wrappers for primitive types. */
    static Stream<Class<?>> partClasses(Class<?> type) {
        return Fields.of(type).stream().filter(KeyAnalysis::isPart).map(field -> {
            Object zero = Fields.initialValue(field);
            return zero == null ? field.getType() : zero.getClass();
        });
    }

    /** Returns the values that form the id. */
    List<@Nullable Object> parts() {
        List<@Nullable Object> parts = new ArrayList<>();
        for (int i = 0; i < fields.size(); i++) {
            if (isPart(fields.get(i))) {
                parts.add(values.get(i));
            }
        }
        return parts;
    }

    /** Returns whether an unequal key may have the same parts. */
    boolean isAmbiguous() {
        return ambiguous;
    }

    /** Returns whether an equal key may have other parts. */
    boolean isUnstable() {
        return unstable;
    }

    /** Returns whether one of the parts is the hash code of the key. */
    boolean includesHashCode() {
        return includesHashCode;
    }

    private void analyze(int hashCode) {
        List<Integer> ignored = new ArrayList<>();
        List<@Nullable Object> reduced = new ArrayList<>(values);
        boolean comparable = Classes.hasEquals(type) && isSame(values);
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            if (Fields.isHashCode(field) && Objects.equals(values.get(i), hashCode)) {
                includesHashCode |= isPart(field);
            } else if (!isPart(field)) {
                ambiguous |= !isUnassigned(i) && !reset(reduced, i);
            } else if (comparable && !isUnassigned(i)) {
                if (reset(reduced, i)) {
                    ignored.add(i);
                } else {
                    unstable |= acceptsOtherSpelling(i);
                }
            }
        }
        ambiguous |= Classes.hasEquals(type) && !comparable && Twins.of(type, fields, values) != null;
        for (int i : ignored) {
            if (mayBeDerived(fields.get(i), ignored.size())) {
                unstable = true;
            } else {
                values.set(i, reduced.get(i));
            }
        }
    }

    /** Resets one value, unless a twin without it differs from the key. */
    private boolean reset(List<@Nullable Object> state, int index) {
        Object before = state.set(index, Fields.initialValue(fields.get(index)));
        if (isSame(state)) {
            return true;
        }
        state.set(index, before);
        return false;
    }

    private boolean acceptsOtherSpelling(int index) {
        return spellings(values.get(index)).stream().anyMatch(other -> accepts(index, other));
    }

    /** Varies what a lenient {@code equals} ignores: case, white space, separators, leading zeros, scale and order. */
    private static List<Object> spellings(@Nullable Object value) {
        if (value instanceof String text) {
            String upper = text.toUpperCase(Locale.ROOT);
            String otherCase = upper.equals(text) ? text.toLowerCase(Locale.ROOT) : upper;
            return List.of(otherCase, " " + text, text + " ", text + "-", text + "/", "0" + text);
        } else if (value instanceof BigDecimal number) {
            return List.of(number.setScale(number.scale() + 1));
        } else if (value instanceof List<?> list) {
            List<?> rotated = new ArrayList<>(list);
            Collections.rotate(rotated, 1);
            return List.of(rotated);
        }
        return List.of();
    }

    private boolean accepts(int index, Object other) {
        Object value = values.get(index);
        if (Objects.equals(value, other)) {
            return false;
        }
        List<@Nullable Object> state = new ArrayList<>(values);
        state.set(index, other);
        Object twin = Twins.of(type, fields, state);
        // The constructor of a record may have restored the original spelling.
        return twin != null && !Objects.equals(value, Fields.read(fields.get(index), twin)) && isSame(key, twin);
    }

    /**
     * Returns whether the constructor may compute an ignored field from the compared ones. The key then has a valid id
     * with that field, which nodes of earlier releases use.
     */
    private boolean mayBeDerived(Field field, int ignored) {
        long compared = fields.stream()
                        .filter(each -> isPart(each) && !Fields.isHashCode(each))
                        .count()
                - ignored;
        return Fields.isFinal(field)
                && Stream.of(type.getDeclaredConstructors())
                        .filter(constructor -> !constructor.isSynthetic())
                        .allMatch(constructor -> declaredParameters(constructor) <= compared);
    }

    private long declaredParameters(Constructor<?> constructor) {
        return constructor.getParameterCount()
                - fields.stream().filter(Field::isSynthetic).count();
    }

    private boolean isSame(List<@Nullable Object> state) {
        Object twin = Twins.of(type, fields, state);
        return twin != null && isSame(key, twin);
    }

    private static boolean isSame(Object key, Object twin) {
        try {
            return Classes.hasEquals(key.getClass())
                    ? key.equals(twin) && twin.equals(key)
                    : key.toString().equals(twin.toString());
        } catch (RuntimeException | AssertionError needsTheField) {
            return false;
        }
    }

    private boolean isUnassigned(int index) {
        Object initial = Fields.initialValue(fields.get(index));
        return initial == null ? values.get(index) == null : initial.equals(values.get(index));
    }

    /** Excludes transient fields, and those that the compiler adds for an enclosing instance or a captured variable. */
    private static boolean isPart(Field field) {
        return !field.isSynthetic() && !Fields.isTransient(field);
    }
}
