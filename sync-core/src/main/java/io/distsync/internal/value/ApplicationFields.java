package io.distsync.internal.value;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the {@link Fields} that make up a state. The fields of JDK classes are out of reach. */
public final class ApplicationFields {

    private record Facts(
            List<Field> fields,
            List<Field> stored,
            List<Field> unstored,
            boolean definesEquals,
            boolean isLeaf,
            boolean isScalar,
            boolean isComplete) {}

    private static final ClassValue<Facts> FACTS = new ClassValue<>() {
        @Override
        protected Facts computeValue(Class<?> type) {
            boolean isEnum = Enum.class.isAssignableFrom(type);
            boolean isScalar = type.isPrimitive()
                    || isEnum
                    || (Classes.isJdk(type)
                            && Stream.of(
                                            String.class,
                                            Number.class,
                                            Boolean.class,
                                            Character.class,
                                            UUID.class,
                                            Date.class,
                                            TemporalAccessor.class,
                                            TemporalAmount.class)
                                    .anyMatch(scalar -> scalar.isAssignableFrom(type)));
            List<Field> fields = find(type);
            List<String> ignored = findIgnored(type);
            return new Facts(
                    fields,
                    fields.stream().filter(field -> !isTransient(field)).toList(),
                    fields.stream()
                            .filter(field -> isTransient(field) || ignored.contains(field.getName()))
                            .toList(),
                    findEquals(type),
                    isEnum || (Classes.isJdk(type) && !Containers.isContainer(type)),
                    isScalar,
                    fields.size() == countAll(type));
        }
    };

    private ApplicationFields() {}

    /**
     * Returns the accessible fields in the order of their declaration, those of a subclass first. Transient fields count,
     * and synthetic ones do not. The stored shape of a type depends on this order.
     */
    public static List<Field> of(Class<?> type) {
        return FACTS.get(type).fields();
    }

    /** Returns whether {@link #of} covers the whole state. It omits captured variables and the fields of a JDK superclass. */
    static boolean isComplete(Class<?> type) {
        return FACTS.get(type).isComplete();
    }

    public static boolean definesEquals(Class<?> type) {
        return FACTS.get(type).definesEquals();
    }

    /** Returns whether the class is an enum, or a JDK class other than a collection, a map or an array. */
    public static boolean isLeaf(Class<?> type) {
        return FACTS.get(type).isLeaf();
    }

    /** Returns whether the class holds one text, number, time or constant. */
    public static boolean isScalar(Class<?> type) {
        return FACTS.get(type).isScalar();
    }

    /** Returns whether the class adds fields to a class such as {@code ArrayList}. */
    public static boolean extendsJdkCollection(Class<?> type) {
        Class<?> base = type;
        while (!Classes.isJdk(base)) {
            base = base.getSuperclass();
        }
        return base != Object.class && !Modifier.isAbstract(base.getModifiers()) && !of(type).isEmpty();
    }

    /** Returns whether a modifier, or an annotation of Jackson, JPA or Spring Data, says that the field is not stored. */
    public static boolean isTransient(Field field) {
        return Fields.isTransient(field)
                || Arrays.stream(field.getAnnotations())
                        .map(annotation -> annotation.annotationType().getSimpleName())
                        .anyMatch(name -> name.equals("JsonIgnore") || name.equals("Transient"));
    }

    /** Returns whether neither the field nor its class says that it is not stored. */
    static boolean isStored(Class<?> type, Field field) {
        return !FACTS.get(type).unstored().contains(field);
    }

    /** Returns a hash of the texts, integers and constants in an object, which a conversion rarely changes. */
    public static int contentHash(@Nullable Object value) {
        return contentHash(value, 3);
    }

    private static int contentHash(@Nullable Object value, int depth) {
        if (value == null || depth == 0) {
            return 0;
        }
        if (isScalar(value.getClass())) {
            return definesEquals(value.getClass()) ? value.hashCode() : 0;
        }
        int hash = 0;
        if (value instanceof Collection<?> elements) {
            for (Object element : elements) {
                hash += contentHash(element, depth - 1);
            }
        } else if (value instanceof Map<?, ?> map) {
            hash = contentHash(map.values(), depth);
        } else if (value instanceof byte[] bytes) {
            hash = Arrays.hashCode(bytes);
        } else {
            for (Field field : FACTS.get(value.getClass()).stored()) {
                hash = 31 * hash + contentHash(Fields.read(field, value), depth - 1);
            }
        }
        return hash;
    }

    private static List<Field> find(Class<?> type) {
        return Classes.hierarchy(type)
                .takeWhile(owner -> !Classes.isJdk(owner))
                .flatMap(Fields::declaredBy)
                .filter(field -> !field.isSynthetic() && field.trySetAccessible())
                .toList();
    }

    /** Returns the properties that an annotation of the class or of a method ignores. */
    private static List<String> findIgnored(Class<?> type) {
        Stream<String> ofClass = Stream.ofNullable(type.getAnnotation(JsonIgnoreProperties.class))
                .flatMap(annotation -> Stream.of(annotation.value()));
        try {
            return Stream.concat(
                            ofClass,
                            Stream.of(Classes.isJdk(type) ? new Method[0] : type.getMethods())
                                    .filter(method -> method.isAnnotationPresent(JsonIgnore.class))
                                    .map(method -> propertyOf(method.getName())))
                    .toList();
        } catch (LinkageError missingOptionalClass) {
            return List.of();
        }
    }

    /** Returns the name of the property that a getter or a setter stands for. */
    public static String propertyOf(String method) {
        String name = method.replaceFirst("^(get|set|is)(?=\\p{Lu})", "");
        return name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1);
    }

    private static long countAll(Class<?> type) {
        return Classes.hierarchy(type)
                .mapToLong(owner ->
                        Classes.isJdk(owner) ? 1 : Fields.declaredBy(owner).count())
                .sum();
    }

    private static boolean findEquals(Class<?> type) {
        try {
            return Classes.hasEquals(type);
        } catch (LinkageError missingOptionalClass) {
            return false;
        }
    }
}
