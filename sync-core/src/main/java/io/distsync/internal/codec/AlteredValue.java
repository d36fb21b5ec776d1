package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Classes;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.time.temporal.TemporalQueries;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.introspect.AnnotatedMember;

/** Finds a change by an accepted conversion that is more than rounding, such as a masked text, or 0 for {@code null}. */
final class AlteredValue extends JsonComparison {

    /** Tests whether the enclosing property omits a property of the compared object. */
    private Predicate<String> isOmitted = name -> false;

    AlteredValue(JsonForm<?> form) {
        super(form);
    }

    @Override
    boolean acceptsConversion(@Nullable Object written, @Nullable Object read) {
        if (written == null || read == null) {
            Object holder = written == null ? read : written;
            return holder != null && isEmptyHolder(holder);
        }
        if (written instanceof Number one && read instanceof Number other) {
            return isRounded(one, other);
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
            return written.toString().equals(read.toString());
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

    @Override
    @Nullable
    Difference compareObjects(Object written, Object read) {
        return !form.layout(written.getClass()).isBean() && written.equals(read) ? null : compareFields(written, read);
    }

    @Override
    @Nullable
    Difference compareField(Field field, Object written, Object read) {
        ClassLayout layout = form.layout(written.getClass());
        ClassLayout.Property property = layout.propertyOf(field);
        if (property == null) { // Only a serializer for the whole class stores such a field.
            boolean isAltered = !layout.isBean() && super.compareField(field, written, read) != null;
            return isAltered ? new Difference("", "is read back as another value") : null;
        }
        Predicate<String> ofEnclosing = isOmitted;
        if (ofEnclosing.test(property.name()) || isChosen(property, written, read)) {
            return null;
        }
        isOmitted = property::omits;
        Difference difference = super.compareField(field, written, read);
        isOmitted = ofEnclosing;
        return difference;
    }

    /** Returns whether the application has chosen the format of a time or a number, or the keys of a map. */
    private static boolean isChosen(ClassLayout.Property property, Object written, Object read) {
        AnnotatedMember accessor = property.accessor();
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

    @Override
    boolean acceptsConversionOf(ClassLayout.Property property, Object written, Object read) {
        return false;
    }
}
