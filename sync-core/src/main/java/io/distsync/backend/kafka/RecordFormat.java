package io.distsync.backend.kafka;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Payload;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Converts between changes and Kafka records. The record key is the topic name, the value is the payload, and all other
 * fields are text headers. The headers of the change keep their names. Deletes, expiries and writes to a keys-only
 * topic have no value; the cause header distinguishes them.
 *
 * <p>External consumers read this format, so it is documented in docs/modes/kafka.md and versioned. Readers ignore unknown
 * headers. An incompatible change needs a new format number.
 */
final class RecordFormat {

    static final String FORMAT = "sync-format";
    static final String TOPIC = "sync-topic";
    static final String KEY = "sync-key";
    static final String VERSION = "sync-version";
    static final String PREVIOUS_LINK = "sync-previous-link";
    static final String PREVIOUS = "sync-previous";
    static final String CAUSE = "sync-cause";
    static final String REQUEST = "sync-request";
    static final String PLACE = "sync-place";

    private static final int MURMUR_SEED = 0x9747b28c;
    private static final int MURMUR_FACTOR = 0x5bd1e995;

    /** An upper bound for the size of a record's key and headers. */
    static final int OVERHEAD = 16 * 1_024;

    private static final byte[] ONE = {'1'};

    private RecordFormat() {}

    static byte[] key(String topic) {
        return topic.getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the partition of a topic, by the formula of Kafka's default partitioner. */
    static int partition(byte[] topic, int partitions) {
        return (murmur2(topic) & Integer.MAX_VALUE) % partitions;
    }

    /** Computes the 32-bit MurmurHash2 with Kafka's seed. Kafka has no public API for it. */
    private static int murmur2(byte[] key) {
        ByteBuffer words = ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN);
        int hash = MURMUR_SEED ^ key.length;
        while (words.remaining() >= Integer.BYTES) {
            int word = words.getInt() * MURMUR_FACTOR;
            hash = (hash * MURMUR_FACTOR) ^ ((word ^ (word >>> 24)) * MURMUR_FACTOR);
        }
        if (words.hasRemaining()) {
            for (int shift = 0; words.hasRemaining(); shift += Byte.SIZE) {
                hash ^= Byte.toUnsignedInt(words.get()) << shift;
            }
            hash *= MURMUR_FACTOR;
        }
        hash = (hash ^ (hash >>> 13)) * MURMUR_FACTOR;
        return hash ^ (hash >>> 15);
    }

    static ProducerRecord<byte[], byte[]> record(String kafkaTopic, int partition, byte[] topic, Change change) {
        Payload payload = change.payload();
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(kafkaTopic, partition, topic, payload == null ? null : payload.bytes());
        Headers headers = record.headers();
        headers.add(FORMAT, ONE);
        headers.add(TOPIC, topic);
        headers.add(KEY, KeyEncoding.encode(change.key()));
        headers.add(VERSION, VersionEncoding.bytes(change.version()));
        headers.add(PREVIOUS_LINK, ascii(VersionEncoding.link(change.previousLink())));
        headers.add(PREVIOUS, VersionEncoding.bytes(change.previous()));
        headers.add(CAUSE, ascii(change.cause().name()));
        headers.add(REQUEST, ascii(change.request().toString()));
        headers.add(PLACE, ascii(change.index() + "/" + change.count()));
        change.headers().forEach((name, value) -> headers.add(name, value.getBytes(StandardCharsets.UTF_8)));
        return record;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** @throws MalformedDataException if the record is malformed or has a newer format */
    static Change change(ConsumerRecord<byte[], byte[]> record) {
        Headers headers = record.headers();
        String format = text(headers, FORMAT);
        if (!format.equals("1")) {
            throw new MalformedDataException("format " + format + " of a record is not known, only 1 is");
        }
        try {
            String place = text(headers, PLACE);
            int slash = place.indexOf('/');
            int index = Integer.parseInt(place, 0, slash, 10);
            int count = Integer.parseInt(place, slash + 1, place.length(), 10);
            if (index < 0 || index >= count || count > Limits.MAX_MUTATIONS) {
                throw new MalformedDataException("invalid position in a commit: " + place);
            }
            Cause cause = Cause.valueOf(text(headers, CAUSE));
            byte[] value = record.value();
            Version version = version(headers, VERSION);
            if (version.revision() <= index) {
                throw new MalformedDataException("revision " + version.revision() + " cannot be at " + place);
            }
            return new Change(
                    version,
                    Long.parseUnsignedLong(text(headers, PREVIOUS_LINK), 16),
                    Limits.checkKey(KeyEncoding.decode(header(headers, KEY))),
                    version(headers, PREVIOUS),
                    payload(cause, value),
                    cause,
                    VersionEncoding.request(text(headers, REQUEST)),
                    index,
                    count,
                    others(headers));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new MalformedDataException("malformed record headers: " + e.getMessage());
        }
    }

    /**
     * Returns the headers of the change. Interceptors may have added more, so headers beyond the limits are dropped.
     */
    private static Map<String, String> others(Headers headers) {
        Map<String, String> others = new HashMap<>();
        int length = 0;
        for (Header header : headers) {
            String name = header.key();
            byte[] value = header.value();
            if (value != null && !name.isEmpty() && !name.startsWith(Limits.RESERVED_HEADERS)) {
                String text = new String(value, StandardCharsets.UTF_8);
                length += name.length() + text.length();
                if (length > Limits.MAX_HEADERS_LENGTH || others.size() == Limits.MAX_HEADERS) {
                    return others;
                }
                others.put(name, text);
            }
        }
        return others;
    }

    private static @Nullable Payload payload(Cause cause, byte @Nullable [] value) {
        if (value != null && cause != Cause.WRITE) {
            throw new MalformedDataException("a record of cause " + cause + " has a value");
        }
        return value == null ? null : Payload.ofBytes(value);
    }

    private static Version version(Headers headers, String name) {
        return VersionEncoding.parse(text(headers, name));
    }

    private static String text(Headers headers, String name) {
        return new String(header(headers, name), StandardCharsets.US_ASCII);
    }

    private static byte[] header(Headers headers, String name) {
        Header header = headers.lastHeader(name);
        if (header == null || header.value() == null) {
            throw new MalformedDataException("a record has no header " + name);
        }
        return header.value();
    }
}
