package io.distsync.event;

import io.distsync.internal.message.Text;
import java.util.Map;
import java.util.Objects;

/** Validates arguments. A failed check names the value and the limit. */
final class ArgumentChecks {

    static final int MAX_NAME_LENGTH = 400;
    private static final int MAX_METADATA_LENGTH = 8_192;

    private ArgumentChecks() {}

    static String name(String role, String value) {
        if (Objects.requireNonNull(value, role).isEmpty() || value.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(role + " must have 1 to " + MAX_NAME_LENGTH + " characters, but has "
                    + value.length() + ": '" + Text.quote(value) + "'");
        }
        return value;
    }

    static String stream(String value) {
        return name("stream name", value);
    }

    static long notNegative(String role, long value) {
        return atLeast(role, value, 0);
    }

    static long atLeast(String role, long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException(role + " must be at least " + min + ", but is " + value);
        }
        return value;
    }

    static Map<String, String> metadata(Map<String, String> metadata) {
        Map<String, String> copy = Map.copyOf(metadata);
        long length = 0;
        for (Map.Entry<String, String> entry : copy.entrySet()) {
            length += (long) entry.getKey().length() + entry.getValue().length();
        }
        if (length > MAX_METADATA_LENGTH) {
            throw new IllegalArgumentException(
                    "metadata may have at most " + MAX_METADATA_LENGTH + " characters, but has " + length);
        }
        return copy;
    }
}
