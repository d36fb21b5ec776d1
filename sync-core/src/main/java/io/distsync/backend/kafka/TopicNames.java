package io.distsync.backend.kafka;

import io.distsync.version.Limits;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Maps topics to Kafka topics: {@code stream_{topic}} for a declared topic, and {@code stream_shared} for all others.
 *
 * <p>A character that Kafka does not allow is escaped as {@code _xHH_}, with two hexadecimal digits. An underscore that
 * looks like the start of an escape is escaped too. A topic named {@code shared} becomes {@code _x73_hared}. Within one
 * prefix, the mapping is unique and reversible.
 *
 * <p>Names can still collide in two ways. Kafka rejects names that differ only in {@code .} and {@code _}, and
 * different pairs of prefix and topic can concatenate to the same text. One of the colliding topics then uses its
 * {@linkplain #alternative alternative name}.
 */
final class TopicNames {

    private static final int MAX_LENGTH = 249;
    private static final String STREAM = "stream_";
    private static final String SHARED = "shared";
    private static final Pattern ESCAPED = Pattern.compile("[^A-Za-z0-9._-]|_(?=x[0-9A-F]{2}[_:/])");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /**
     * Matches topics such as {@code x3A_stream_state}, which look like the end of a prefix followed by another topic.
     */
    private static final Pattern LIKE_A_PREFIX = Pattern.compile("x(?:2F|3A|5F)[_:/].*" + STREAM + ".*");

    /** An escaped dot, which never occurs in a usual name. */
    private static final String ALTERNATIVE = "_x2E_";

    private final String prefix;
    private final String shared;
    private final Map<String, String> own = new HashMap<>();
    private final Map<String, String> alternatives = new TreeMap<>();
    private final Set<String> ambiguous = new HashSet<>();
    private final Set<String> taken = new HashSet<>();

    /**
     * Computes the names for one store.
     *
     * @param prefix the prefix of every Kafka topic
     * @param topics the topics that get a dedicated Kafka topic
     * @throws IllegalArgumentException if a topic name is invalid or too long for Kafka
     */
    TopicNames(String prefix, Set<String> topics) {
        this.prefix = prefix;
        shared = add("", SHARED);
        for (String topic : topics) {
            Limits.checkTopic(topic);
            own.put(topic, add(topic, topic.equals(SHARED) ? "_x73_hared" : escaped(topic)));
        }
        Set<String> inKafka = new HashSet<>();
        for (String name : alternatives.keySet()) {
            if (ambiguous.contains(name) || !inKafka.add(name.replace('.', '_'))) {
                taken.add(name);
            }
        }
    }

    private String add(String topic, String escaped) {
        String name = escaped(prefix) + STREAM + escaped;
        if (name.length() > MAX_LENGTH) {
            throw new IllegalArgumentException((topic.isEmpty()
                            ? "prefix '" + prefix + "' is too long for a Kafka topic"
                            : "topic '" + topic + "' cannot have a Kafka topic of its own")
                    + ": '" + name + "' has " + name.length() + " characters, and Kafka takes at most "
                    + MAX_LENGTH);
        }
        if (prefix.contains(STREAM) || LIKE_A_PREFIX.matcher(topic).matches()) {
            ambiguous.add(name);
        }
        CRC32 checksum = new CRC32();
        checksum.update((prefix + "\n" + topic).getBytes(StandardCharsets.US_ASCII));
        String ending = ALTERNATIVE + HEX.toHexDigits((int) checksum.getValue());
        alternatives.put(name, name.substring(0, Math.min(name.length(), MAX_LENGTH - ending.length())) + ending);
        return name;
    }

    /** Returns the usual name of the Kafka topic that carries the topic. */
    String of(String topic) {
        return own.getOrDefault(topic, shared);
    }

    boolean isShared(String name) {
        return name.equals(shared);
    }

    /** Returns the usual names of all Kafka topics, sorted. */
    Set<String> all() {
        return alternatives.keySet();
    }

    /** Returns the name to use if the usual name collides. */
    String alternative(String name) {
        return Objects.requireNonNull(alternatives.get(name));
    }

    /** Returns whether a new Kafka topic must use its alternative name. An existing Kafka topic keeps its name. */
    boolean isTaken(String name) {
        return taken.contains(name);
    }

    /**
     * Returns the Kafka topics that must all exist to prove that the name belongs to this prefix. For an ambiguous
     * name, the proof includes the shared Kafka topic of this prefix.
     */
    List<String> evidence(String name) {
        return ambiguous.contains(name) && !isShared(name) ? List.of(name, shared) : List.of(name);
    }

    static String escaped(String topic) {
        return ESCAPED.matcher(topic)
                .replaceAll(match -> "_x" + HEX.toHexDigits((byte) match.group().charAt(0)) + "_");
    }
}
