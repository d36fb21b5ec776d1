package io.distsync.internal.codec;

import io.distsync.internal.value.Classes;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/**
 * Walks a declared type once, before its first value is written. A type is <em>suspect</em> unless it consists only of
 * plain records, standard collections and scalars that the mapper leaves intact. It is <em>customized</em> if
 * the application's code or settings may change some of its values. Every value of a suspect or customized type must
 * prove that it survives. The <em>shape</em> describes the stored properties and their types.
 */
final class TypeInspection {

    /** These limits end the walk of a generic type that nests itself without end. */
    static final int MAX_DEPTH = 64;

    private static final int MAX_TYPES = 1_000;

    private static final Set<Class<?>> CONTAINERS =
            Set.of(List.class, Set.class, Collection.class, Map.class, Optional.class);
    private static final Set<Class<?>> KEYS = Set.of(String.class, Integer.class, Long.class, UUID.class);

    private final JsonForm<?> form;
    private final Map<JavaType, Integer> visited = new HashMap<>();
    private final StringBuilder shape = new StringBuilder();
    private boolean isSuspect;
    private boolean isCustomized;

    /** Whether a value other than the first may fail the check, without a customization. */
    private boolean hasFragileValues;

    TypeInspection(JsonForm<?> form, JavaType type) {
        this.form = form;
        visit(type, 0);
    }

    boolean isSuspect() {
        return isSuspect;
    }

    boolean isCustomized() {
        return isCustomized;
    }

    /** Returns whether values may skip the check. */
    boolean isTrusted() {
        return !isSuspect && !isCustomized && !hasFragileValues;
    }

    /** Returns a hash of the shape, which does not contain the names of the application's classes. */
    String shape() {
        UUID hash = UUID.nameUUIDFromBytes(shape.toString().getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(hash.getMostSignificantBits());
    }

    private void visit(JavaType type, int depth) {
        Class<?> raw = type.getRawClass();
        isCustomized |= !isSuspect && !isCustomized && form.customizations().mayAffect(type);
        if (depth > MAX_DEPTH || visited.size() > MAX_TYPES) {
            isSuspect = true;
        } else if (type.isContainerType() || type.isReferenceType()) {
            visitContainer(type, depth);
        } else if (visited.putIfAbsent(type, visited.size()) != null) {
            shape.append('#').append(visited.get(type));
        } else if (raw.isEnum()) {
            shape.append("enum");
            isSuspect |= !Arrays.stream(raw.getEnumConstants()).allMatch(each -> form.preserves(type, each));
        } else if (Classes.isJdk(raw)) {
            shape.append(raw.getName());
            Object sample = sample(raw.getName());
            isSuspect |= sample == null || !form.preserves(type, sample);
            hasFragileValues |= isTrusted() && !extremes(raw.getName()).allMatch(each -> form.preserves(type, each));
        } else {
            visitClass(type, depth);
        }
    }

    private void visitContainer(JavaType type, int depth) {
        isSuspect |= !type.isArrayType() && !CONTAINERS.contains(type.getRawClass());
        hasFragileValues |= type.hasRawClass(Collection.class); // A set is read as a list.
        shape.append(type.isTypeOrSubTypeOf(Set.class) ? "set<" : type.isReferenceType() ? "optional<" : "<");
        if (type.isMapLikeType()) {
            JavaType key = type.getKeyType();
            isSuspect |= !KEYS.contains(key.getRawClass()) && !key.isEnumType();
            hasFragileValues |= key.isEnumType() && !form.preservesKeys(key);
            visit(key, depth + 1);
            shape.append(',');
        }
        visit(type.getContentType(), depth + 1);
        shape.append('>');
    }

    private void visitClass(JavaType type, int depth) {
        ClassLayout layout = form.layout(type.getRawClass());
        isSuspect |= !layout.isPlainRecord();
        isCustomized |= layout.isCustomized();
        hasFragileValues |= layout.mayBeMisread() || !layout.clearTexts().isEmpty();
        BeanDescription description = form.describe(type);
        Map<String, JavaType> members = new TreeMap<>();
        for (BeanPropertyDefinition property : description.findProperties()) {
            if (layout.isBean() && property.couldSerialize() && !layout.derives(property.getName())) {
                members.put(property.getName(), property.getAccessor().getType());
            }
        }
        shape.append('{');
        members.forEach((name, member) -> {
            shape.append(name).append(':');
            visit(member, depth + 1);
            shape.append(';');
        });
        for (Field field : layout.hiddenFields()) {
            shape.append('-').append(field.getName()).append(';');
        }
        List<JavaType> subtypes = new ArrayList<>(form.subtypes(description));
        subtypes.sort(Comparator.comparing(subtype -> subtype.getRawClass().getSimpleName()));
        for (JavaType subtype : subtypes) {
            shape.append('|');
            visit(subtype, depth + 1);
        }
        shape.append('}');
    }

    /** Returns the values whose JSON has another token than usual, which a rule for coercions can reject. */
    private static Stream<Object> extremes(String className) {
        return switch (className) {
            case "float", "java.lang.Float" -> Stream.of(Float.NaN);
            case "double", "java.lang.Double" -> Stream.of(Double.NaN);
            case "java.math.BigDecimal" -> Stream.of(BigDecimal.TEN);
            default -> Stream.empty();
        };
    }

    /** Returns a value that a lossy serializer or deserializer would change, or {@code null} for other classes. */
    private static @Nullable Object sample(String className) {
        return switch (className) {
            case "java.lang.String" -> " <Aa&> ";
            case "boolean", "java.lang.Boolean" -> true;
            case "char", "java.lang.Character" -> 'A';
            case "byte", "java.lang.Byte" -> Byte.MIN_VALUE;
            case "short", "java.lang.Short" -> Short.MIN_VALUE;
            case "int", "java.lang.Integer" -> Integer.MAX_VALUE;
            case "long", "java.lang.Long" -> Long.MAX_VALUE;
            case "float", "java.lang.Float" -> 1f / 3;
            case "double", "java.lang.Double" -> 1d / 3;
            case "java.math.BigInteger" -> BigInteger.TEN.pow(30);
            case "java.math.BigDecimal" -> new BigDecimal("0.123456789012345678901234567890");
            case "java.util.UUID" -> new UUID(1, 2);
            case "java.time.Duration" -> Duration.ofSeconds(1, 1);
            case "java.time.Instant" -> Instant.ofEpochSecond(1, 1);
            case "java.time.LocalDate" -> LocalDate.of(1901, 2, 13);
            case "java.time.LocalTime" -> LocalTime.of(13, 2, 3, 4);
            case "java.time.LocalDateTime" -> LocalDateTime.of(1901, 2, 13, 13, 2, 3, 4);
            case "java.time.OffsetDateTime" -> OffsetDateTime.parse("2001-02-13T13:02:03.000000004+05:45");
            case "java.time.ZonedDateTime" -> ZonedDateTime.parse("2001-02-13T13:02:03.000000004+01:00[Europe/Paris]");
            default -> null;
        };
    }
}
