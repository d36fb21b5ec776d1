package io.distsync.version;

import io.distsync.internal.message.Text;
import java.time.Duration;
import java.util.Map;

/** The limits that apply to every backend. A failed check names the value and the limit. */
public final class Limits {

    /** Maximum length of a topic name, in characters. */
    public static final int MAX_TOPIC_LENGTH = 200;

    /** Maximum length of an entry key, in characters. */
    public static final int MAX_KEY_LENGTH = 1_024;

    /** Maximum number of mutations in one commit. */
    public static final int MAX_MUTATIONS = 256;

    /** Maximum number of entries in one page. */
    public static final int MAX_PAGE = 1_000;

    /**
     * Maximum absolute result of an {@code add}: 2^53 - 1. A double represents all integers up to this value exactly.
     */
    public static final long MAX_INTEGER = (1L << 53) - 1;

    /** Default limit for the payload bytes in one commit. */
    public static final int DEFAULT_MAX_PAYLOAD_BYTES = 1 << 20;

    /** Shortest time to live of a lease. */
    public static final Duration MIN_LEASE = Duration.ofMillis(1);

    /** Longest time to live of a lease. */
    public static final Duration MAX_LEASE = Duration.ofDays(365);

    /** Maximum number of headers of one change. */
    public static final int MAX_HEADERS = 16;

    /** Maximum total length of the header names and values of one change, in characters. */
    public static final int MAX_HEADERS_LENGTH = 1_024;

    /** The header name prefix that the library reserves for its own Kafka record headers. */
    public static final String RESERVED_HEADERS = "sync-";

    /** Number of digits in a sequential key. Zero padding makes the text order equal to the numeric order. */
    public static final int SEQUENCE_DIGITS = 19;

    private Limits() {}

    /**
     * Checks a topic name: 1 to {@value #MAX_TOPIC_LENGTH} characters of {@code A-Z a-z 0-9 . _ - : /}.
     *
     * @return the name
     * @throws IllegalArgumentException naming the offending value and the rule
     */
    public static String checkTopic(String name) {
        if (name.isEmpty() || name.length() > MAX_TOPIC_LENGTH) {
            throw new IllegalArgumentException("topic name must have 1 to " + MAX_TOPIC_LENGTH + " characters, but has "
                    + name.length() + (name.isEmpty() ? "" : ": '" + shorten(name) + "'"));
        }
        for (int i = 0; i < name.length(); i++) {
            if (!isTopicCharacter(name.charAt(i))) {
                throw new IllegalArgumentException("topic name '" + shorten(name) + "' has the character '"
                        + printable(name.charAt(i)) + "' at index " + i + "; allowed are A-Z a-z 0-9 . _ - : /");
            }
        }
        return name;
    }

    /** Returns whether {@link #checkTopic} accepts the name. */
    public static boolean isTopic(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_TOPIC_LENGTH
                && name.chars().allMatch(c -> isTopicCharacter((char) c));
    }

    /**
     * Checks that an entry key has at most {@value #MAX_KEY_LENGTH} characters. A topic with a single state uses the
     * empty key.
     *
     * @return the key
     * @throws IllegalArgumentException naming the length and the limit
     */
    public static String checkKey(String key) {
        if (key.length() > MAX_KEY_LENGTH) {
            throw new IllegalArgumentException("key must have at most " + MAX_KEY_LENGTH + " characters, but has "
                    + key.length() + ": '" + shorten(key) + "'");
        }
        return key;
    }

    /**
     * Checks a time to live.
     *
     * @return the time to live in milliseconds
     * @throws IllegalArgumentException if it is below {@link #MIN_LEASE} or above {@link #MAX_LEASE}
     */
    public static long checkLease(Duration ttl) {
        if (ttl.compareTo(MIN_LEASE) < 0 || ttl.compareTo(MAX_LEASE) > 0) {
            throw new IllegalArgumentException("lease must last from " + Text.of(MIN_LEASE) + " to "
                    + Text.of(MAX_LEASE) + ", but is " + Text.of(ttl));
        }
        return ttl.toMillis();
    }

    /**
     * Checks the headers of a change: at most {@value #MAX_HEADERS}, {@value #MAX_HEADERS_LENGTH} characters in all, with
     * names that are not empty and do not begin with {@value #RESERVED_HEADERS}.
     *
     * @return the headers
     * @throws IllegalArgumentException naming value and limit
     */
    public static Map<String, String> checkHeaders(Map<String, String> headers) {
        if (headers.size() > MAX_HEADERS) {
            throw new IllegalArgumentException(
                    "a change may have at most " + MAX_HEADERS + " headers, but this one has " + headers.size());
        }
        int length = 0;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            String name = header.getKey();
            if (name.isEmpty() || name.startsWith(RESERVED_HEADERS)) {
                throw new IllegalArgumentException("the name of a header must not be empty or begin with '"
                        + RESERVED_HEADERS + "', but is '" + shorten(name) + "'");
            }
            length += name.length() + header.getValue().length();
        }
        if (length > MAX_HEADERS_LENGTH) {
            throw new IllegalArgumentException("the headers of a change may have at most " + MAX_HEADERS_LENGTH
                    + " characters, but these have " + length);
        }
        return headers;
    }

    private static boolean isTopicCharacter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "._-:/".indexOf(c) >= 0;
    }

    private static String shorten(String text) {
        String start = text.length() <= 60 ? text : text.substring(0, 60) + "...";
        StringBuilder shown = new StringBuilder(start.length());
        start.chars().forEach(c -> shown.append(printable((char) c)));
        return shown.toString();
    }

    private static String printable(char c) {
        return c >= ' ' && c < 127 ? String.valueOf(c) : String.format("\\u%04x", (int) c);
    }
}
