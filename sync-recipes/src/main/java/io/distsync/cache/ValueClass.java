package io.distsync.cache;

import io.distsync.internal.recipe.cache.ConstantSearch;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.text.Format;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a {@link ValueCopier} treats the objects of one class.
 *
 * @param fields the fields that the classes outside the JDK declare, except those that tie an object to a session of Hibernate
 * @param method the {@code clone} method, or the method of a JPA provider that the kind names
 * @param constructor the canonical constructor of a record, or one that leaves the fields empty
 */
record ValueClass(
        Kind kind,
        List<Field> fields,
        @Nullable Method method,
        @Nullable Constructor<?> constructor) {

    enum Kind {
        /** A class of the JDK without data of the application, a function, a proxy or an open resource. */
        OPAQUE,
        /** A buffer, or a class of the JDK that cannot be copied but is no sign of a client. */
        INERT,
        ARRAY,
        OPTIONAL,
        ENTRY,
        /** A date, a bit set or a format. */
        CLONED,
        /** A collection or map of the JDK, or one whose own {@code clone} makes it independent. */
        CONTAINER,
        /** An immutable collection of Guava, whose method creates one from other elements. */
        REBUILT,
        /** A collection of Hibernate, whose method tells whether it has loaded its elements. It is copied by its fields. */
        LAZY_CONTAINER,
        /** A proxy whose method returns its target once it has loaded that. */
        LAZY_ENTITY,
        /** Any other class. It is copied by its fields. The method of an enhanced entity returns what loads its lazy attributes. */
        PLAIN
    }

    private static final String HAS_UNLOADED = "hasAnyUninitializedAttributes";

    private static final String GUAVA = "com.google.common.collect.Immutable";

    private static final List<Class<?>> CLONEABLE =
            List.of(Date.class, Calendar.class, BitSet.class, TimeZone.class, Format.class);

    private static final Pattern INERT = Pattern.compile(
            "java\\.(time\\..*|nio\\.Heap.*|lang\\.StringB.*|util\\.\\w+SummaryStatistics)|.*\\.jaxp\\.datatype\\..*");

    private static final ClassValue<ValueClass> KNOWN = new ClassValue<>() {
        @Override
        protected ValueClass computeValue(Class<?> type) {
            try {
                return describe(type);
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                return of(Kind.OPAQUE, null);
            }
        }
    };

    static ValueClass of(Object value) {
        return KNOWN.get(value.getClass());
    }

    Object call(@Nullable Object target, Object... arguments) throws ReflectiveOperationException {
        return Objects.requireNonNull(method).invoke(target, arguments);
    }

    /** Returns whether Hibernate has nothing left to load. An unloaded proxy names a stand-in as its target. */
    boolean isLoaded(Object value) throws ReflectiveOperationException {
        Object loader = kind == Kind.PLAIN && method != null ? call(value) : null;
        return switch (kind) {
            case LAZY_CONTAINER -> call(value).equals(true);
            case LAZY_ENTITY -> !call(value).getClass().getName().startsWith("org.hibernate.");
            default ->
                loader == null
                        || loader.getClass()
                                .getMethod(HAS_UNLOADED)
                                .invoke(loader)
                                .equals(false);
        };
    }

    private static ValueClass of(Kind kind, @Nullable Method method) {
        return new ValueClass(kind, List.of(), method, null);
    }

    private static ValueClass describe(Class<?> type) throws ReflectiveOperationException {
        boolean isContainer = Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
        Method clone = Cloneable.class.isAssignableFrom(type) ? publicMethod(type, "clone") : null;
        if (type.isArray() || type == Optional.class) {
            return of(type.isArray() ? Kind.ARRAY : Kind.OPTIONAL, null);
        }
        for (Class<?> base : CLONEABLE) {
            if (base.isAssignableFrom(type)) {
                return of(Kind.CLONED, base.getMethod("clone"));
            }
        }
        if (Throwable.class.isAssignableFrom(type)
                || INERT.matcher(type.getName()).matches()) {
            return of(Kind.INERT, null);
        } else if (Classes.isJdk(type)) {
            return of(
                    isContainer ? Kind.CONTAINER : Map.Entry.class.isAssignableFrom(type) ? Kind.ENTRY : Kind.OPAQUE,
                    clone);
        }
        for (Class<?> base = type; isContainer && base != null; base = base.getSuperclass()) {
            if (base.getName().startsWith(GUAVA) && Modifier.isPublic(base.getModifiers())) {
                return of(Kind.REBUILT, factoryOf(base));
            }
        }
        if (isContainer && publicMethod(type, "isInstantiated") != null) { // a lazy collection of EclipseLink
            return of(Kind.OPAQUE, null);
        } else if (publicMethod(type, "getHibernateLazyInitializer") != null) {
            return of(Kind.LAZY_ENTITY, type.getMethod("writeReplace"));
        }
        List<Field> fields = type.isRecord()
                ? Fields.ofRecord(type)
                : Fields.of(type).stream()
                        .filter(field -> !Classes.isJdk(field.getDeclaringClass()) && !belongsToSession(field))
                        .toList();
        boolean inheritsState = Fields.of(type).stream()
                .anyMatch(field -> Classes.isJdk(field.getDeclaringClass())
                        && !(isContainer
                                && Modifier.isAbstract(field.getDeclaringClass().getModifiers())));
        if (type.isHidden()
                || Proxy.isProxyClass(type)
                || ConcurrentMap.class.isAssignableFrom(type)
                || (AutoCloseable.class.isAssignableFrom(type) && !(isContainer && clone != null))
                || !fields.stream().allMatch(Field::trySetAccessible)) {
            return of(Kind.OPAQUE, null);
        } else if (isContainer && clone != null) {
            return new ValueClass(
                    Kind.CONTAINER, Classes.isJdk(clone.getDeclaringClass()) ? fields : List.of(), clone, null);
        } else if (inheritsState || (!isContainer && ConstantSearch.mayBeUnnamed(type))) {
            return of(Kind.OPAQUE, null);
        }
        Constructor<?> constructor = type.isRecord() ? Classes.canonicalConstructor(type) : Classes.allocator(type);
        Method loading = publicMethod(type, isContainer ? "wasInitialized" : "$$_hibernate_getInterceptor");
        return constructor.trySetAccessible()
                ? new ValueClass(
                        isContainer && loading != null ? Kind.LAZY_CONTAINER : Kind.PLAIN, fields, loading, constructor)
                : of(Kind.OPAQUE, null);
    }

    /** Without its owner, key and snapshot, a collection is new to Hibernate, which then compares it with the database. */
    private static boolean belongsToSession(Field field) {
        return field.getName().startsWith("$$_hibernate_")
                || (field.getDeclaringClass().getSimpleName().equals("AbstractPersistentCollection")
                        && (Fields.isTransient(field) || !field.getType().isPrimitive()));
    }

    private static Method factoryOf(Class<?> immutable) throws NoSuchMethodException {
        for (Class<?> sorted : List.of(SortedMap.class, SortedSet.class)) {
            if (sorted.isAssignableFrom(immutable)) {
                return immutable.getMethod("copyOfSorted", sorted);
            }
        }
        return immutable.getMethod("copyOf", Map.class.isAssignableFrom(immutable) ? Map.class : Iterable.class);
    }

    private static @Nullable Method publicMethod(Class<?> type, String name) {
        try {
            Method method = type.getMethod(name);
            return method.trySetAccessible() ? method : null;
        } catch (NoSuchMethodException e) {
            return null;
        }
    }
}
