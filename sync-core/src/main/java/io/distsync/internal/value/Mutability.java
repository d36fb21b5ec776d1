package io.distsync.internal.value;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether an object can change. The verdict depends on the object and not on its declared type, because a {@code List} may be
 * an {@code ArrayList} or come from {@code List.of}. An object that this class cannot see through is mutable.
 */
public final class Mutability {

    private static final List<Class<?>> JDK_CONSTANTS = List.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            TemporalAccessor.class,
            TemporalAmount.class,
            ZoneId.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            Locale.class,
            Currency.class,
            Charset.class,
            Pattern.class,
            URI.class,
            URL.class,
            File.class,
            Path.class,
            InetAddress.class,
            InetSocketAddress.class,
            Class.class);

    /** Omits the unmodifiable wrappers of {@link Collections}, because the wrapped collection can still change. */
    private static final Pattern IMMUTABLE_CONTAINERS = Pattern.compile(
            "java\\.util\\.(ImmutableCollections\\$|Collections\\$(Empty|Singleton)).*|java\\.util\\.Optional"
                    + "|com\\.google\\.common\\.collect\\.(Regular|Singleton)Immutable(List|Set|Map|BiMap)");

    private static final Pattern SETTER = Pattern.compile("set\\p{Lu}.*");

    /** The mutability that follows from the class alone. */
    private enum Kind {
        ALWAYS_IMMUTABLE,
        FINAL_FIELDS,
        IMMUTABLE_CONTAINER,
        MUTABLE
    }

    private static final ClassValue<Kind> KINDS = new ClassValue<>() {
        @Override
        protected Kind computeValue(Class<?> type) {
            try {
                return kindOf(type);
            } catch (LinkageError e) { // a field names a class of an absent library
                return Kind.MUTABLE;
            }
        }
    };

    /** A field whose declared type does not prove its value immutable, although it may prove that for the elements. */
    private record OpenField(Field field, boolean hasImmutableElements) {}

    private static final ClassValue<OpenField[]> OPEN_FIELDS = new ClassValue<>() {
        @Override
        protected OpenField[] computeValue(Class<?> type) {
            return ApplicationFields.of(type).stream()
                    .filter(field -> !allowsOnlyImmutable(field.getType(), new HashSet<>()))
                    .map(field -> new OpenField(
                            field,
                            field.getGenericType() instanceof ParameterizedType generic
                                    && Stream.of(generic.getActualTypeArguments())
                                            .allMatch(element -> allowsOnlyImmutable(element, new HashSet<>()))))
                    .toArray(OpenField[]::new);
        }
    };

    private Mutability() {}

    /** Returns whether nothing that the object refers to can change. */
    public static boolean isImmutable(Object value) {
        try {
            Kind kind = KINDS.get(value.getClass());
            return kind == Kind.ALWAYS_IMMUTABLE || (kind != Kind.MUTABLE && new Search().visit(value, false));
        } catch (RuntimeException
                | LinkageError
                | StackOverflowError e) { // changed by another thread, or nested too deeply
            return false;
        }
    }

    /** Returns whether the class is a primitive, an enum or an immutable class of the JDK without parts. */
    static boolean isConstant(Class<?> type) {
        return ApplicationFields.isLeaf(type) && KINDS.get(type) == Kind.ALWAYS_IMMUTABLE;
    }

    /** Returns whether every instance of exactly this class is immutable. */
    public static boolean isAlwaysImmutable(Class<?> type) {
        return KINDS.get(type) == Kind.ALWAYS_IMMUTABLE;
    }

    static boolean isBuiltOfFinalFields(Class<?> type) {
        return KINDS.get(type) == Kind.FINAL_FIELDS;
    }

    static boolean isImmutableContainer(Class<?> type) {
        return KINDS.get(type) == Kind.IMMUTABLE_CONTAINER;
    }

    private static Kind kindOf(Class<?> type) {
        if (isAlwaysImmutable(type, new HashSet<>())) {
            return Kind.ALWAYS_IMMUTABLE;
        }
        if (IMMUTABLE_CONTAINERS.matcher(type.getName()).matches()) {
            return Kind.IMMUTABLE_CONTAINER;
        }
        if (type.isArray() || Classes.isJdk(type)) {
            return Kind.MUTABLE;
        }
        return hasOnlyFinalFields(type) && !hasSetter(type) ? Kind.FINAL_FIELDS : Kind.MUTABLE;
    }

    private static boolean isAlwaysImmutable(Class<?> type, Set<Class<?>> visited) {
        if (type.isPrimitive() || Enum.class.isAssignableFrom(type) || !visited.add(type)) {
            return true;
        }
        if (Classes.isJdk(type)) {
            return JDK_CONSTANTS.stream().anyMatch(constant -> constant.isAssignableFrom(type));
        }
        return !type.isArray()
                && hasOnlyFinalFields(type)
                && ApplicationFields.of(type).stream().allMatch(field -> allowsOnlyImmutable(field.getType(), visited));
    }

    private static boolean allowsOnlyImmutable(Type declared, Set<Class<?>> visited) {
        return declared instanceof Class<?> type
                && (ApplicationFields.isLeaf(type) || Modifier.isFinal(type.getModifiers()))
                && isAlwaysImmutable(type, visited);
    }

    private static boolean hasOnlyFinalFields(Class<?> type) {
        return ApplicationFields.isComplete(type)
                && ApplicationFields.of(type).stream().allMatch(field -> Fields.isFinal(field));
    }

    private static boolean hasSetter(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .anyMatch(method ->
                        SETTER.matcher(method.getName()).matches() && !Modifier.isStatic(method.getModifiers()));
    }

    /** A depth-first search for a mutable part of one object. */
    private static final class Search {

        /** A small object needs no set. The set ends cycles, and keeps the search of shared parts linear. */
        private static final int UNTRACKED_PARTS = 64;

        private @Nullable Set<Object> visited;
        private int parts;

        /** Returns whether the part is immutable. */
        boolean visit(@Nullable Object part, boolean hasImmutableElements) {
            if (part == null || part instanceof String) {
                return true;
            }
            Kind kind = KINDS.get(part.getClass());
            if (kind == Kind.ALWAYS_IMMUTABLE || isVisited(part)) {
                return true;
            }
            if (kind == Kind.FINAL_FIELDS) {
                return visitFields(part);
            }
            return kind == Kind.IMMUTABLE_CONTAINER && (hasImmutableElements || visitElements(part));
        }

        private boolean isVisited(Object part) {
            if (++parts == UNTRACKED_PARTS) {
                visited = Collections.newSetFromMap(new IdentityHashMap<>());
            }
            return visited != null && !visited.add(part);
        }

        private boolean visitFields(Object owner) {
            for (OpenField open : OPEN_FIELDS.get(owner.getClass())) {
                if (!visit(Fields.read(open.field(), owner), open.hasImmutableElements())) {
                    return false;
                }
            }
            return true;
        }

        private boolean visitElements(Object container) {
            if (container instanceof Collection<?> elements) {
                for (Object element : elements) {
                    if (!visit(element, false)) {
                        return false;
                    }
                }
                return true;
            }
            if (container instanceof Map<?, ?> map) {
                return visitElements(map.keySet()) && visitElements(map.values());
            }
            return visit(((Optional<?>) container).orElse(null), false);
        }
    }
}
