package io.distsync.internal.value;

import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/** Tells from a declared type whether its values can be {@link ReadOnly}. */
public final class ValueTypes {

    /* Each call has its own TypeFactory, because the cache of a static one would keep the application's class loader. */

    /** Ends the walk of a generic type that nests itself without end. */
    private static final int MAX_PARTS = 200;

    private static final Set<Class<?>> WITH_WRAPPERS = Set.of(
            Collection.class,
            List.class,
            Set.class,
            SortedSet.class,
            NavigableSet.class,
            Map.class,
            SortedMap.class,
            NavigableMap.class);

    private ValueTypes() {}

    /** Returns whether an unmodifiable wrapper fits each collection that the type names. It fits no {@code ArrayList}. */
    public static boolean admitWrappers(Type type) {
        return namedBy(type, false).noneMatch(ValueTypes::lacksWrapper);
    }

    /** Returns a class in the type, its elements or its stored fields whose instances are never read-only. */
    public static Optional<Class<?>> mutablePart(Type declared) {
        TypeFactory types = TypeFactory.createDefaultInstance();
        List<JavaType> parts = new ArrayList<>(List.of(types.constructType(declared)));
        for (int i = 0; i < Math.min(parts.size(), MAX_PARTS); i++) {
            JavaType type = parts.get(i);
            Class<?> raw = type.getRawClass();
            Stream<JavaType> inner = Stream.empty();
            if (WITH_WRAPPERS.contains(raw) || raw == Optional.class) {
                inner = type.getBindings().getTypeParameters().stream();
            } else if (Mutability.isBuiltOfFinalFields(raw)) {
                inner = ApplicationFields.of(raw).stream()
                        .filter(field -> ApplicationFields.isStored(raw, field))
                        .map(field -> types.resolveMemberType(
                                field.getGenericType(),
                                type.findSuperType(field.getDeclaringClass()).getBindings()));
            } else if (!Mutability.isAlwaysImmutable(raw) && !isOpen(raw)) {
                return Optional.of(raw);
            }
            inner.filter(part -> !parts.contains(part)).forEach(parts::add);
        }
        return Optional.empty();
    }

    /** Returns whether the class is a supertype such as {@code Object} or {@code Number}, which says nothing about its instances. */
    private static boolean isOpen(Class<?> type) {
        return ApplicationFields.isLeaf(type) && (type == Object.class || Modifier.isAbstract(type.getModifiers()));
    }

    private static boolean lacksWrapper(Class<?> type) {
        return Classes.isJdk(type) && Containers.isContainer(type) && !type.isArray() && !WITH_WRAPPERS.contains(type);
    }

    /** Returns the class of the type and those of its arguments, and on request those of the components of each record. */
    public static Stream<Class<?>> namedBy(Type type, boolean entersRecords) {
        Set<JavaType> found = new LinkedHashSet<>();
        TypeFactory types = TypeFactory.createDefaultInstance();
        collect(types, types.constructType(type), entersRecords, found);
        return found.stream().map(JavaType::getRawClass);
    }

    private static void collect(TypeFactory types, JavaType type, boolean entersRecords, Set<JavaType> found) {
        if (found.add(type)) {
            type.getBindings().getTypeParameters().forEach(argument -> collect(types, argument, entersRecords, found));
            if (entersRecords && type.isRecordType()) {
                for (RecordComponent component : type.getRawClass().getRecordComponents()) {
                    collect(types, types.constructType(component.getGenericType()), true, found);
                }
            }
        }
    }
}
