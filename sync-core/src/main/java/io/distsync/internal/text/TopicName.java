package io.distsync.internal.text;

import io.distsync.version.Limits;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Maps the name of a lock, counter or other recipe to a topic name. Any non-empty text is accepted, and different names
 * map to different topics.
 *
 * <p>A name that is valid in a topic name is used unchanged, as in release 0.1.0. Any other name is escaped, truncated
 * and followed by its digest: {@code nightly report} becomes {@code lock:nightly_20report::sha256::<digest>}.
 */
public final class TopicName {

    /*
     * In the readable part, an underscore starts an escape: two hexadecimal digits for a character below 256, or u and
     * four digits. A name that already ends in a digest gets another digest, because it could otherwise collide with
     * another name.
     */

    /** The text that every topic name with a digest contains. */
    public static final String DIGEST_MARK = "sha256:";

    private static final String MARK = "::sha256::";
    private static final int DIGEST_LENGTH = 64;
    private static final HexFormat HEX = HexFormat.of();

    /**
     * The prefix of Spring Integration locks. These keep the digest format of release 0.1.0, so that nodes of both
     * releases share them. In that format, a key collides with the key {@code sha256:<its digest>}.
     */
    private static final String INTEGRATION = "integration:";

    private TopicName() {}

    /**
     * Returns the topic name for a recipe name.
     *
     * @param prefix the prefix of all topics of this recipe
     * @throws IllegalArgumentException if the name is empty, or the prefix is invalid or leaves no room for a digest
     */
    public static String of(String prefix, String name) {
        String plain = prefix + require(name);
        if (Limits.isTopic(plain) && !hasDigest(plain)) {
            return plain;
        }
        if (name.startsWith(INTEGRATION)) {
            return prefix + INTEGRATION + DIGEST_MARK + digest(name.substring(INTEGRATION.length()));
        }
        return withDigest(prefix, name);
    }

    /**
     * Validates and returns a recipe name.
     *
     * @throws IllegalArgumentException if the name is empty
     */
    public static String require(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a name must not be empty");
        }
        return name;
    }

    /**
     * Works like {@link #of}, but always adds a digest. Use it when the plain name would collide with another topic.
     */
    public static String withDigest(String prefix, String name) {
        int room = Limits.MAX_TOPIC_LENGTH - prefix.length() - MARK.length() - DIGEST_LENGTH;
        return Limits.checkTopic(prefix + readable(name, room) + MARK + digest(name));
    }

    /** Returns the display name of a topic: the prefix and the original name, truncated if it did not fit. */
    public static String given(String topic) {
        if (!hasDigest(topic)) {
            return topic;
        }
        int end = topic.length() - DIGEST_LENGTH - MARK.length();
        int begin = topic.lastIndexOf(':', end - 1) + 1; // The readable part contains no colon.
        String name = original(topic.substring(begin, end));
        String digest = topic.substring(topic.length() - DIGEST_LENGTH);
        String rest = isTruncated(topic) ? "..." + digest.substring(0, 8) : "";
        return topic.substring(0, begin) + name + rest;
    }

    /** Returns whether the name behind a topic is truncated, so that {@link #given} shows only its start. */
    public static boolean isTruncated(String topic) {
        if (!hasDigest(topic)) {
            return false;
        }
        int end = topic.length() - DIGEST_LENGTH - MARK.length();
        return !topic.endsWith(digest(original(topic.substring(topic.lastIndexOf(':', end - 1) + 1, end))));
    }

    private static boolean hasDigest(String topic) {
        int digest = topic.length() - DIGEST_LENGTH;
        return digest >= MARK.length()
                && topic.startsWith(MARK, digest - MARK.length())
                && isHex(topic, digest, topic.length());
    }

    private static boolean isHex(String text, int begin, int end) {
        return end <= text.length() && text.substring(begin, end).chars().allMatch(HexFormat::isHexDigit);
    }

    private static String readable(String name, int room) {
        StringBuilder readable = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            String next = escaped(name.charAt(i));
            if (readable.length() + next.length() > room) {
                break;
            }
            readable.append(next);
        }
        return readable.toString();
    }

    private static String escaped(char c) {
        if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || ".-/".indexOf(c) >= 0) {
            return String.valueOf(c);
        }
        return c < 256 ? "_" + HEX.toHexDigits((byte) c) : "_u" + HEX.toHexDigits(c);
    }

    private static String original(String readable) {
        StringBuilder original = new StringBuilder();
        int at = 0;
        while (at < readable.length()) {
            char c = readable.charAt(at);
            int digits = c != '_' ? 0 : readable.startsWith("u", at + 1) ? 4 : 2;
            int begin = digits == 4 ? at + 2 : at + 1;
            if (digits == 0 || !isHex(readable, begin, begin + digits)) {
                original.append(c);
                at++;
            } else {
                original.append((char) HexFormat.fromHexDigits(readable, begin, begin + digits));
                at = begin + digits;
            }
        }
        return original.toString();
    }

    private static String digest(String name) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes(name));
            return HEX.formatHex(digest.digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JVM must support SHA-256", impossible);
        }
    }

    /**
     * Encodes the name as UTF-8. A name with an unpaired surrogate is encoded as UTF-16 after a byte that is invalid in
     * UTF-8.
     */
    private static ByteBuffer bytes(String name) {
        try {
            return StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(name));
        } catch (CharacterCodingException e) {
            ByteBuffer units = ByteBuffer.allocate(1 + 2 * name.length()).put((byte) 0xff);
            name.chars().forEach(unit -> units.putChar((char) unit));
            return units.flip();
        }
    }
}
