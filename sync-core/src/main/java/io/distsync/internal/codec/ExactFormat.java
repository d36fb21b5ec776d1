package io.distsync.internal.codec;

import io.distsync.backend.PayloadFormat;
import io.distsync.error.UndecodableStateException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A view of a format for values that stand in for a computation, such as snapshots. Such a value must be read back
 * exactly, so this view accepts no conversion.
 */
public final class ExactFormat<T> {

    /** A format that only delegates to another one. */
    public interface Wrapper<T> {

        /** Returns the format that does the work. */
        PayloadFormat<T> wrapped();
    }

    /**
     * A decoded value, with the differences between its JSON and its type. Retired and aliased properties, and those
     * that an annotation omits, are no differences.
     *
     * @param unknown the paths of the stored properties that the type lacks
     */
    public record Inspection<T>(T value, List<String> unknown, Supplier<List<String>> findMissing) {

        /** Returns the paths of the declared properties that the JSON lacks. It encodes the value to find them. */
        public List<String> missing() {
            return findMissing.get();
        }
    }

    private final PayloadFormat<T> format;
    private final @Nullable JsonFormat<T> json;

    private ExactFormat(PayloadFormat<T> format) {
        this.format = format;
        this.json = format instanceof JsonFormat<T> own ? own : null;
    }

    /** Returns the view of a format. For a codec other than the JSON codec, it can only compare values. */
    @SuppressWarnings("unchecked") // a wrapper has the type of the format that it wraps
    public static <T> ExactFormat<T> of(PayloadFormat<T> format) {
        return format instanceof Wrapper<?> wrapper
                ? of((PayloadFormat<T>) wrapper.wrapped())
                : new ExactFormat<>(format);
    }

    /**
     * Encodes the value, decodes the bytes and compares the copy field by field.
     *
     * @throws IllegalArgumentException if the copy differs; the message names the property
     */
    public byte[] encode(T value) {
        if (json != null) {
            return json.encodeExactly(value);
        }
        byte[] bytes = format.encode(value);
        Object problem;
        try {
            problem = ValueComparison.exact(value, format.decode(bytes));
        } catch (UndecodableStateException e) {
            problem = "it cannot be read back: " + e.getMessage();
        }
        if (problem != null) {
            throw new IllegalArgumentException(
                    "a value of " + value.getClass().getName() + " does not survive being stored; " + problem);
        }
        return bytes;
    }

    /** Returns why a value that has been {@linkplain #encode encoded} must stay in this process, or {@code null} if it may be stored. */
    public @Nullable String clearText(T value) {
        return json == null ? null : Objects.toString(ClearText.in(json.usualForm(), value), null);
    }

    /**
     * Decodes a value.
     *
     * @throws UndecodableStateException if the bytes are not a valid value
     */
    public Inspection<T> inspect(byte[] bytes) {
        if (json == null) {
            return new Inspection<>(format.decode(bytes), List.of(), List::of);
        }
        JsonReader<T> reader = json.reader();
        JsonReader.Reading<T> reading = reader.read(bytes, () -> null);
        return new Inspection<>(
                reading.value(),
                reading.hasUnknown() ? PropertyPaths.unknown(reader, reading.form(), bytes) : List.of(),
                () -> PropertyPaths.missing(reading.form(), reading.value(), bytes));
    }

    /**
     * Returns the paths of the parts of an edit that the type reads as something else. The whole value has the empty path.
     *
     * @param stored the value before the edit. The alterations that it already has are not reported
     */
    public List<String> alteredPaths(byte[] edited, byte[] stored) {
        return json == null ? List.of() : Alterations.of(json.reader(), edited, stored);
    }

    /** Returns the simple name of each declared property's type in an example, by the property's path without indexes. */
    public Map<String, String> propertyTypes(T example) {
        return json == null ? Map.of() : PropertyPaths.types(json.usualForm(), example);
    }

    /** Returns the paths of the properties that an example declares, and the edit lacks. The edit need not be decodable. */
    public List<String> missingPaths(byte[] edited, T example) {
        return json == null ? List.of() : PropertyPaths.missing(json.usualForm(), example, edited);
    }

    /** Returns the paths of the value's fields that the JSON codec does not store, such as those without a getter. */
    public List<String> unstoredFields(T value) {
        return json == null ? List.of() : PropertyPaths.unstored(json.usualForm(), value);
    }

    /** Compares two values field by field, as {@link #encode} does. */
    public static boolean haveSameFields(Object one, Object other) {
        return ValueComparison.exact(one, other) == null;
    }

    /** Returns a hash of the stored properties and their types, or an empty string for another codec. */
    public String shape() {
        return json == null ? "" : json.inspection().shape();
    }

    /** Returns whether some value of the type may not be read back as it was written. */
    public boolean isSuspect() {
        return json == null || json.inspection().isSuspect();
    }
}
