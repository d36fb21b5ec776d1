package io.distsync.internal.codec;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.distsync.internal.codec.ClassLayout.Property;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Classes;
import java.math.BigDecimal;
import java.math.MathContext;
import java.net.URI;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.time.temporal.TemporalQueries;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.node.ObjectNode;

/** Decides which changes of one part of a value the JSON codec accepts: those by untyped properties, formats and serializers. */
record Conversions(JsonForm<?> form) {

    /** Returns whether the copy has only lost its type, or has the same JSON. Otherwise the reader and the writer disagree. */
    boolean agree(@Nullable Object written, @Nullable Object read) {
        if (written == null || read == null) {
            return haveSameJson(written, read); // null and an empty Optional
        }
        if (written instanceof BigDecimal exact && read instanceof Double rounded) {
            // Some JDKs print a double with more digits than it needs.
            MathContext digits = new MathContext(exact.precision());
            return Double.isFinite(rounded)
                    && Stream.of(BigDecimal.valueOf(rounded), new BigDecimal(rounded).round(digits))
                            .anyMatch(copy -> copy.compareTo(exact) == 0);
        }
        if (written.getClass() != read.getClass() && isUntyped(read)) {
            if (read instanceof Map) {
                return written instanceof JsonNode;
            }
            return ApplicationFields.isLeaf(written.getClass())
                    || !form.layout(written.getClass()).hidesFields();
        }
        if (ApplicationFields.isLeaf(written.getClass())) {
            return ApplicationFields.isScalar(written.getClass())
                    && !(written instanceof Enum)
                    && haveSameJson(written, read);
        }
        boolean isSameThing = written.getClass().isAnonymousClass()
                || written.equals(read)
                || !form.layout(written.getClass()).isBean();
        return isSameThing && haveSameJson(written, read);
    }

    /** Returns whether Jackson creates this class for a property of type {@code Object}. */
    private static boolean isUntyped(Object read) {
        return read instanceof String
                || read instanceof Boolean
                || (read instanceof Number && Classes.isJdk(read.getClass()))
                || read.getClass() == LinkedHashMap.class
                || read.getClass() == ArrayList.class
                || read.getClass() == Object[].class;
    }

    /** Returns whether a change is at most rounding, unlike a masked text, or 0 for {@code null}. */
    boolean isAtMostRounded(@Nullable Object written, @Nullable Object read) {
        if (written == null || read == null) {
            Object holder = written == null ? read : written;
            return holder != null && isEmptyHolder(holder);
        }
        if (written instanceof Number one && read instanceof Number other) {
            return one.toString().equals(other.toString()) || isRounded(one, other);
        }
        if (written instanceof Enum) {
            return !(read instanceof Enum);
        }
        if (read instanceof Map && form.layout(written.getClass()).isBean()) {
            return false;
        }
        if (read instanceof String && (written instanceof String || written instanceof Long)) {
            return false;
        }
        if (written.getClass() != read.getClass() || written instanceof TemporalAmount) {
            return true;
        }
        if (written instanceof TemporalAccessor || written instanceof Date) {
            return Math.abs(yearOf(written) - yearOf(read)) <= 1 && Objects.equals(zoneOf(written), zoneOf(read));
        }
        return !isScalar(written)
                && !(written instanceof URI || written instanceof byte[] || written instanceof char[]);
    }

    /** Returns whether the object is an empty {@code Optional} or a similar holder. */
    private boolean isEmptyHolder(Object value) {
        boolean isHolder =
                value instanceof JsonNode || (ApplicationFields.isLeaf(value.getClass()) && !isScalar(value));
        JsonNode json = isHolder ? form.treeOf(value) : null;
        return json != null && json.isNull();
    }

    private static boolean isScalar(Object value) {
        return ApplicationFields.isScalar(value.getClass());
    }

    /** Returns whether the numbers differ by less than one, or by less than the last digit of the copy. */
    private static boolean isRounded(Number written, Number read) {
        try {
            BigDecimal copy = new BigDecimal(read.toString()).stripTrailingZeros();
            BigDecimal unit = BigDecimal.ONE.max(copy.ulp());
            return new BigDecimal(written.toString()).subtract(copy).abs().compareTo(unit) < 0;
        } catch (NumberFormatException notFinite) {
            return false;
        }
    }

    private static @Nullable ZoneId zoneOf(Object time) {
        ZoneId zone = time instanceof TemporalAccessor fields ? fields.query(TemporalQueries.zone()) : null;
        return zone == null ? null : zone.normalized();
    }

    @SuppressWarnings("JavaUtilDate") // applications use this type
    private static long yearOf(Object time) {
        if (time instanceof Date date) {
            return Instant.ofEpochMilli(date.getTime()).atZone(ZoneOffset.UTC).getYear();
        }
        if (time instanceof Instant instant) {
            return instant.getEpochSecond()
                    / ChronoField.YEAR.getBaseUnit().getDuration().toSeconds();
        }
        return time instanceof TemporalAccessor fields && fields.isSupported(ChronoField.YEAR)
                ? fields.getLong(ChronoField.YEAR)
                : 0;
    }

    /** Returns whether the application has chosen the format of a time or a number, or the keys of a map. */
    static boolean hasChosenFormat(Property property, Object written, Object read) {
        AnnotatedMember accessor = property.accessor();
        if (!property.isConverted() && !accessor.hasAnnotation(JsonFormat.class)) {
            return false;
        }
        Object value = property.valueIn(written);
        if (value instanceof Map<?, ?> map
                && map.keySet().stream().map(String::valueOf).anyMatch(property::omits)) {
            return true;
        }
        return accessor.hasAnnotation(JsonFormat.class)
                && value != null
                && property.valueIn(read) != null
                && Stream.iterate(accessor.getType(), Objects::nonNull, JavaType::getContentType)
                        .limit(TypeInspection.MAX_DEPTH)
                        .map(JavaType::getRawClass)
                        .allMatch(type ->
                                type != String.class && type != Object.class && (Classes.isJdk(type) || type.isEnum()));
    }

    /** Returns whether a converted property, which differs in two beans, has the same JSON in both. */
    boolean haveSameJson(Property property, Object written, Object read) {
        JsonNode before = form.treeOf(written);
        JsonNode after = form.treeOf(read);
        return (before instanceof ObjectNode && before.has(property.name()))
                ? areSame(before.get(property.name()), after == null ? null : after.get(property.name()))
                : areSame(before, after);
    }

    boolean haveSameJson(@Nullable Object written, @Nullable Object read) {
        return areSame(form.treeOf(written), form.treeOf(read));
    }

    int hashOfJson(@Nullable Object part) {
        JsonNode json = form.treeOf(part);
        return json == null ? 0 : canonical(json).hashCode();
    }

    private static boolean areSame(@Nullable JsonNode one, @Nullable JsonNode other) {
        return one != null
                && other != null
                && (one.equals(other) || canonical(one).equals(canonical(other)));
    }

    /** Drops the order of arrays, because sets have none, and treats 1.10 and 1.1 as the same number. */
    private static Object canonical(JsonNode node) {
        if (node.isObject()) {
            return node.propertyStream().collect(toMap(Map.Entry::getKey, each -> canonical(each.getValue())));
        } else if (node.isArray()) {
            return List.of(node.valueStream().collect(groupingBy(Conversions::canonical, counting())));
        }
        return node.isNumber() ? node.decimalValue().stripTrailingZeros() : node;
    }
}
