package io.distsync.config;

import io.distsync.internal.message.Text;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The limits of configuration documents. Messages name keys and sizes, but never a property's value. */
final class ConfigLimits {

    static final int MAX_KEYS = 10_000;
    static final int MAX_DOCUMENT_BYTES = 256 * 1024;
    static final int MAX_PROFILE_LENGTH = 200;
    static final int MAX_TEXT_LENGTH = 1_024;

    /** The number of versions that the store keeps for each profile, including the current one. */
    static final int RETAINED_VERSIONS = 100;

    private ConfigLimits() {}

    static String checkProfile(String profile) {
        return checkLength("a profile", profile, 1, MAX_PROFILE_LENGTH);
    }

    static String checkKey(String key) {
        if (!Text.printable(key).equals(key) || !key.strip().equals(key)) {
            throw new IllegalArgumentException(
                    "key '" + Text.quote(key) + "' has a control character or surrounding whitespace");
        }
        return checkLength("a key", key, 1, MAX_TEXT_LENGTH);
    }

    static String checkLength(String name, String text, int min, int max) {
        if (text.length() < min || text.length() > max) {
            throw new IllegalArgumentException(name + " must have " + min + " to " + max + " characters, but '"
                    + Text.quote(text) + "' has " + text.length());
        }
        return text;
    }

    static long checkVersion(long version) {
        if (version < 0) {
            throw new IllegalArgumentException("a version must be at least 0, but is " + version);
        }
        return version;
    }

    static void checkSize(Map<String, String> values) {
        if (values.size() > MAX_KEYS) {
            throw new IllegalArgumentException(
                    "a document may have at most " + MAX_KEYS + " keys, but would have " + values.size());
        }
        long bytes = values.entrySet().stream()
                .mapToLong(entry -> bytes(entry.getKey()) + bytes(entry.getValue()))
                .sum();
        if (bytes > MAX_DOCUMENT_BYTES) {
            throw new IllegalArgumentException("the keys and values of a document may have at most "
                    + MAX_DOCUMENT_BYTES + " bytes, but would have " + bytes);
        }
    }

    private static long bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
