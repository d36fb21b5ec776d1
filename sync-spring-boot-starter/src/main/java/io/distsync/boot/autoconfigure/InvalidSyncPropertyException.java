package io.distsync.boot.autoconfigure;

import java.time.Duration;

/** Thrown when a {@code sync.*} property has an invalid value. */
public final class InvalidSyncPropertyException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    private final String property;

    /**
     * Creates an exception for the given property.
     *
     * @param property the full name of the property
     * @param requirement the violated constraint, such as "must be at least 1"
     */
    public InvalidSyncPropertyException(String property, Object value, String requirement) {
        super(
                property + " " + requirement + ", but is '" + value + "'",
                "Change " + property + ": it " + requirement + ".");
        this.property = property;
    }

    /** Throws this exception unless the value is from {@code min} to {@code max}. */
    public static void checkRange(String property, int value, int min, int max) {
        if (value < min || value > max) {
            throw new InvalidSyncPropertyException(property, value, "must be from " + min + " to " + max);
        }
    }

    /** Throws this exception unless the duration is from {@code min} to {@code max}. */
    public static void checkRange(String property, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new InvalidSyncPropertyException(
                    property, format(value), "must be from " + format(min) + " to " + format(max));
        }
    }

    /** Formats a duration in property syntax, such as {@code 5s}. */
    static String format(Duration value) {
        long seconds = value.toSeconds();
        if (value.toNanosPart() != 0) {
            return value.toNanosPart() % 1_000_000 == 0 ? value.toMillis() + "ms" : value.toString();
        }
        if (seconds == 0 || seconds % 60 != 0) {
            return seconds + "s";
        }
        if (seconds % 3_600 != 0) {
            return value.toMinutes() + "m";
        }
        return value.toHoursPart() == 0 ? value.toDays() + "d" : value.toHours() + "h";
    }

    /** Returns the full name of the property. */
    public String property() {
        return property;
    }
}
