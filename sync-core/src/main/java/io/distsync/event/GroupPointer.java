package io.distsync.event;

import io.distsync.MapEntry;

/**
 * The entry that a stream has in place of a chunk if its next events are in the shared chunks of a {@link Group}.
 *
 * @param group the key of the group
 * @param member the number that identifies the stream within the group
 */
record GroupPointer(String group, int member) {

    /** A chunk has 0 or 1 in this place. */
    private static final byte TAG = 'M';

    static boolean matches(MapEntry<byte[]> entry) {
        return entry.value().length > 1 && entry.value()[1] == TAG;
    }

    static GroupPointer of(MapEntry<byte[]> entry) {
        return Binary.decode(entry.key(), entry.value(), in -> {
            in.readUnsignedByte(); // the tag
            return new GroupPointer(in.readText(), in.readUnsignedByte());
        });
    }

    byte[] encode() {
        return Binary.encode(out -> {
            out.writeByte(TAG);
            out.writeText(group);
            out.writeByte(member);
        });
    }
}
