package io.distsync.internal.value;

import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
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

    private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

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

    /** Returns a class of the JDK that a holder of the type would change in place, although no copy can refuse that. */
    public static Optional<Class<?>> changedInPlace(Type type) {
        Class<?> root = TYPES.constructType(type).getRawClass();
        return lacksWrapper(root)
                ? Optional.of(root)
                : namedBy(type, false)
                        .filter(each -> each.getPackageName().equals("java.util.concurrent.atomic")
                                || each == StringBuilder.class
                                || each == StringBuffer.class)
                        .findFirst();
    }

    private static boolean lacksWrapper(Class<?> type) {
        return Classes.isJdk(type) && Containers.isContainer(type) && !type.isArray() && !WITH_WRAPPERS.contains(type);
    }

    /** Returns the class of the type and those of its arguments, and on request those of the components of each record. */
    public static Stream<Class<?>> namedBy(Type type, boolean entersRecords) {
        Set<JavaType> found = new LinkedHashSet<>();
        collect(TYPES.constructType(type), entersRecords, found);
        return found.stream().map(JavaType::getRawClass);
    }

    private static void collect(JavaType type, boolean entersRecords, Set<JavaType> found) {
        if (found.add(type)) {
            type.getBindings().getTypeParameters().forEach(argument -> collect(argument, entersRecords, found));
            if (entersRecords && type.isRecordType()) {
                for (RecordComponent component : type.getRawClass().getRecordComponents()) {
                    collect(TYPES.constructType(component.getGenericType()), true, found);
                }
            }
        }
    }
}
