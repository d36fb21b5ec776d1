package io.distsync.event.internal.format;

import io.distsync.MapEntry;

/**
 * The entry that a stream has in place of a chunk if its next events are in the shared chunks of a {@link Cohort}.
 *
 * @param cohort the key of the cohort
 * @param member the number that identifies the stream within the cohort
 */
public record CohortPointer(String cohort, int member) {

    /** A chunk has 0 or 1 in this place. */
    private static final byte TAG = 'M';

    public static boolean matches(MapEntry<byte[]> entry) {
        return entry.value().length > 1 && entry.value()[1] == TAG;
    }

    public static CohortPointer of(MapEntry<byte[]> entry) {
        return Binary.decode(entry.key(), entry.value(), in -> {
            in.readUnsignedByte(); // the tag
            return new CohortPointer(in.readText(), in.readUnsignedByte());
        });
    }

    public byte[] encode() {
        return Binary.encode(out -> {
            out.writeByte(TAG);
            out.writeText(cohort);
            out.writeByte(member);
        });
    }
}
