package io.distsync.backend.kafka;

import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.support.KeyEncoding;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Refuses a commit whose records Kafka would reject. */
final class RecordSize {

    /** An upper bound for the framing of a batch and a record, and for the headers of bounded length. */
    private static final int FIXED_BYTES = 512;

    private static final int BYTES_PER_HEADER = 4;

    private RecordSize() {}

    /**
     * Checks the uncompressed size of each record.
     *
     * @param maxPayloadBytes the limit of the store, which refuses larger values with its own message
     * @throws IllegalArgumentException naming the size and the limit
     */
    static void check(Commit commit, int recordLimit, int maxPayloadBytes) {
        if (recordLimit - RecordFormat.OVERHEAD >= maxPayloadBytes
                || !commit.options().logPayloads()) {
            return;
        }
        for (int i = 0; i < commit.mutations().size(); i++) {
            Mutation mutation = commit.mutations().get(i);
            if (mutation instanceof Mutation.Put put) {
                check(commit, put.payload(), recordLimit - overhead(commit, i, put.key()), maxPayloadBytes);
            } else if (mutation instanceof Mutation.PutSequential put) {
                check(commit, put.payload(), recordLimit - overhead(commit, i, put.prefix()), maxPayloadBytes);
            }
        }
    }

    private static void check(Commit commit, Payload payload, int room, int maxPayloadBytes) {
        int bytes = payload.bytes().length;
        if (bytes > room && bytes <= maxPayloadBytes) {
            throw new IllegalArgumentException("a value of topic '" + commit.topic() + "' has " + bytes
                    + " bytes, but its Kafka record has room for at most " + room
                    + " (max.message.bytes, segment.bytes)");
        }
    }

    private static int overhead(Commit commit, int mutation, String key) {
        int bytes = FIXED_BYTES + 2 * commit.topic().length() + KeyEncoding.encode(key).length;
        if (!commit.headers().isEmpty()) {
            for (Map.Entry<String, String> header :
                    commit.headers().get(mutation).entrySet()) {
                bytes += BYTES_PER_HEADER
                        + (header.getKey() + header.getValue()).getBytes(StandardCharsets.UTF_8).length;
            }
        }
        return bytes;
    }
}
