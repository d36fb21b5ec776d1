package io.distsync.boot.kafka;

import io.distsync.version.Version;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The key and the version of a change, as the documented headers of its record state them. */
record ChangedKey(String key, Version version) {

    private static final Pattern VERSION = Pattern.compile("(\\d+)-(\\d+)-(\\p{XDigit}{1,16})");

    /**
     * Reads the headers, or returns {@code null} if the record belongs to another topic.
     *
     * @throws IllegalArgumentException if a header is missing or has an unknown format
     */
    static @Nullable ChangedKey of(ConsumerRecord<?, ?> record, String topic) {
        Header named = record.headers().lastHeader("sync-topic");
        if (named == null || !Arrays.equals(named.value(), topic.getBytes(StandardCharsets.US_ASCII))) {
            return null;
        }
        String format = header(record, "sync-format");
        if (!format.equals("1")) {
            throw new IllegalArgumentException("sync-format of a record must be 1, but is " + format);
        }
        String text = header(record, "sync-version");
        Matcher version = VERSION.matcher(text);
        if (!version.matches()) {
            throw new IllegalArgumentException("sync-version of a record must be epoch-revision-link, but is " + text);
        }
        return new ChangedKey(
                header(record, "sync-key"),
                new Version(
                        Long.parseLong(version.group(1)),
                        Long.parseLong(version.group(2)),
                        Long.parseUnsignedLong(version.group(3), 16)));
    }

    /** Returns whether a state with the given version results from this change or from a later one. */
    boolean isPartOf(Version state) {
        return version.equals(state) || (version.epoch() == state.epoch() && state.isNewerThan(version));
    }

    private static String header(ConsumerRecord<?, ?> record, String name) {
        Header header = record.headers().lastHeader(name);
        if (header == null || header.value() == null) {
            throw new IllegalArgumentException(
                    "the record at offset " + record.offset() + " of " + record.topic() + " has no header " + name);
        }
        return decode(header.value());
    }

    /** Decodes CESU-8 as modified UTF-8. The charset of that name is optional, and native images omit it. */
    private static String decode(byte[] text) {
        ByteBuffer framed = ByteBuffer.allocate(Short.BYTES + text.length)
                .putShort((short) text.length)
                .put(text);
        try {
            return new DataInputStream(new ByteArrayInputStream(framed.array())).readUTF();
        } catch (IOException e) {
            throw new IllegalArgumentException("a header of a record is not valid CESU-8", e);
        }
    }
}
