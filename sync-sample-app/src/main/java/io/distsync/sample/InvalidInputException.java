package io.distsync.sample;

import java.util.Collection;
import java.util.stream.Collectors;

/** Thrown when a client sends an invalid value. It carries the field name, so that the page can mark the field. */
public final class InvalidInputException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final int MAX_NAME_LENGTH = 50;

    private final String field;

    public InvalidInputException(String field, String message) {
        super(message);
        this.field = field;
    }

    public String field() {
        return field;
    }

    /**
     * Creates the exception for an unknown field or parameter. Accepting a misspelt name would silently discard its
     * value.
     */
    public static InvalidInputException unknown(String name, Collection<String> known) {
        String truncated = name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) + "…" : name;
        return new InvalidInputException(
                truncated,
                "'" + truncated + "' is unknown. Allowed: "
                        + known.stream().sorted().collect(Collectors.joining("', '", "'", "'")) + ".");
    }

    /** Returns the value, or throws if it is outside the inclusive range. */
    public static long inRange(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new InvalidInputException(
                    field, "'" + field + "' must be from " + min + " to " + max + ", but is " + value + ".");
        }
        return value;
    }
}
