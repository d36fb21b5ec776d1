package io.distsync.internal.recipe.cache;

import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the constants in one value: objects that a static field holds, and that callers compare by identity because
 * they lack {@code equals} or are Kotlin objects. The search covers the classes of the objects seen so far, with their
 * supertypes, enclosing classes and member classes. An instance is not thread-safe.
 */
public final class ConstantSearch {

    private static final String KOTLIN_OBJECT = "INSTANCE";

    private static final ClassValue<List<Field>> STATIC_FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            Set<Class<?>> related = new LinkedHashSet<>();
            addRelated(type, related);
            return related.stream().flatMap(ConstantSearch::staticFields).toList();
        }
    };

    private final Set<Class<?>> holders;
    private final Map<Class<?>, List<Field>> candidates = new HashMap<>();

    /** Creates a search that also covers the given classes. */
    public ConstantSearch(Collection<Class<?>> holders) {
        this.holders = new LinkedHashSet<>(holders);
    }

    /** Returns the static field that holds the object, or {@code null} if the object is no constant. */
    public @Nullable Field fieldOf(Object value) {
        for (Field field : candidates(value.getClass())) {
            if (valueOf(field) == value) {
                return field;
            }
        }
        return null;
    }

    /** Returns the static fields that may hold a constant of the class. */
    public List<Field> candidates(Class<?> type) {
        if (Classes.isJdk(type)) {
            return List.of();
        }
        if (holders.add(type)) {
            candidates.clear();
        }
        return candidates.computeIfAbsent(type, this::search);
    }

    /** Returns the value of a static field, or {@code null} if its class cannot be initialized. */
    public static @Nullable Object valueOf(Field field) {
        try {
            return Fields.read(field, null);
        } catch (LinkageError e) {
            return null;
        }
    }

    /**
     * Returns whether an object may be a constant although no field names it: it lacks {@code equals}, and it either has
     * no state or belongs to a class that keeps its instances in a static collection.
     */
    public static boolean mayBeUnnamed(Class<?> type) {
        return !Classes.isJdk(type)
                && !type.isArray()
                && !Classes.hasEquals(type)
                && (Fields.of(type).isEmpty()
                        || STATIC_FIELDS.get(type).stream().anyMatch(field -> isRegistry(field, type)));
    }

    private List<Field> search(Class<?> type) {
        boolean hasEquals = Classes.hasEquals(type);
        return (hasEquals ? Stream.<Class<?>>of(type) : holders.stream())
                .flatMap(holder -> STATIC_FIELDS.get(holder).stream())
                .filter(field -> field.getType().isAssignableFrom(type))
                .filter(field -> !hasEquals || field.getName().equals(KOTLIN_OBJECT))
                .distinct()
                .toList();
    }

    private static boolean isRegistry(Field field, Class<?> type) {
        return Containers.isContainer(field.getType())
                && field.getDeclaringClass() == type
                && List.of(field.getGenericType().getTypeName().split("[<>, \\[]+"))
                        .contains(type.getName());
    }

    private static void addRelated(@Nullable Class<?> type, Set<Class<?>> related) {
        if (type == null || Classes.isJdk(type) || !related.add(type)) {
            return;
        }
        try {
            List<@Nullable Class<?>> next = new ArrayList<>(List.of(type.getInterfaces()));
            next.add(type.getSuperclass());
            next.add(type.getEnclosingClass());
            next.addAll(List.of(type.getDeclaredClasses()));
            next.forEach(each -> addRelated(each, related));
        } catch (LinkageError ignored) {
            // A member class needs an optional library that is absent, so it holds no constant.
        }
    }

    private static Stream<Field> staticFields(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredFields())
                    .filter(field -> Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        } catch (LinkageError absentLibrary) {
            return Stream.empty();
        }
    }
}
