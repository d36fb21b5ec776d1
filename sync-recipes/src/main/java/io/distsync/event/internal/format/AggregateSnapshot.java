package io.distsync.event.internal.format;

import io.distsync.error.UndecodableStateException;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of an aggregate.
 *
 * @param number the number of the last event in the state
 * @param position the position of that event
 * @param shape the shape of the state's type, or {@code null} if the writer has not checked that the bytes decode to the
 *     state. Release 7b9415ca writes no shape
 * @param owner the name of the writer's aggregate type, if it has one. It is stored only after a shape
 */
@SuppressWarnings("ArrayRecordComponent") // the array is never modified or compared
public record AggregateSnapshot(
        String schema,
        long number,
        Version position,
        byte[] state,
        @Nullable String shape,
        @Nullable String owner) {

    /** Returns the entry that replaces a snapshot. Unlike a deletion, it defeats a snapshot that is about to be written. */
    public static byte[] discarded() {
        return new byte[0];
    }

    /** Returns an entry without a state, which tells a trim that the stream is an aggregate. */
    public static byte[] placeholder() {
        return Binary.encode(out -> {});
    }

    /** Returns {@code null} for an entry that holds no state or is malformed. */
    static @Nullable AggregateSnapshot of(String key, byte[] entry) {
        if (!holdsState(entry)) {
            return null;
        }
        try {
            return Binary.decode(
                    key,
                    entry,
                    in -> new AggregateSnapshot(
                            in.readText(),
                            in.readNumber(),
                            in.readVersion(),
                            in.readBytes(),
                            in.hasRemaining() ? in.readText() : null,
                            in.hasRemaining() ? in.readText() : null));
        } catch (UndecodableStateException malformed) {
            return null;
        }
    }

    static boolean holdsState(byte[] entry) {
        return entry.length > 1;
    }

    /** Returns whether the writer and the reader both have an aggregate type, and the types differ. */
    public boolean isForeignTo(@Nullable String reader) {
        return owner != null && reader != null && !owner.equals(reader);
    }

    public byte[] encode() {
        return Binary.encode(state.length + 128, out -> {
            out.writeText(schema);
            out.writeNumber(number);
            out.writeVersion(position);
            out.writeBytes(state);
            if (shape != null) {
                out.writeText(shape);
                if (owner != null) {
                    out.writeText(owner);
                }
            }
        });
    }
}
