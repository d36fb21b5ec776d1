package io.distsync.boot.autoconfigure.metrics;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Tag;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A tag of a {@link DocumentedMeter}.
 *
 * @param possible the allowed values, or an empty list if any value is allowed
 */
public record MeterTag(String key, List<String> possible) implements KeyName {

    /** Returns a tag that allows any value. */
    public static MeterTag any(String key) {
        return new MeterTag(key, List.of());
    }

    /** Returns a tag that allows the given values. */
    public static MeterTag oneOf(String key, String... possible) {
        return new MeterTag(key, List.of(possible));
    }

    /** Returns a tag that allows the names of the given constants, in lower case. */
    public static MeterTag oneOf(String key, Enum<?>... possible) {
        return new MeterTag(key, Arrays.stream(possible).map(MeterTag::text).toList());
    }

    @Override
    public String asString() {
        return key;
    }

    /** Returns this tag with the name of the constant, in lower case, as its value. */
    public Tag of(Enum<?> value) {
        return of(text(value));
    }

    /**
     * Returns this tag with the given value.
     *
     * @throws IllegalArgumentException if the value is not allowed
     */
    public Tag of(String value) {
        if (!possible.isEmpty() && !possible.contains(value)) {
            throw new IllegalArgumentException(key + " must be one of " + possible + ", not " + value);
        }
        return Tag.of(key, value);
    }

    private static String text(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
