package io.distsync.internal.message;

import java.time.Duration;

/** Returns a value that lies between two inclusive limits, or throws an {@link IllegalArgumentException} that names them. */
public final class Ranges {

    private Ranges() {}

    public static int check(String name, int value, int min, int max) {
        return (int) check(name, (long) value, min, max);
    }

    public static long check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw outside(name, value, min, max);
        }
        return value;
    }

    public static Duration check(String name, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw outside(name, Text.of(value), Text.of(min), Text.of(max));
        }
        return value;
    }

    private static IllegalArgumentException outside(String name, Object value, Object min, Object max) {
        return new IllegalArgumentException(name + " must be from " + min + " to " + max + ", but is " + value);
    }
}
