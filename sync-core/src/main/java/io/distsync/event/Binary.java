package io.distsync.event;

import io.distsync.error.UndecodableStateException;
import io.distsync.log.Text;
import io.distsync.version.Version;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Writes and reads the binary values of an event store. Each value starts with the number of its layout. */
final class Binary {

    private static final int LAYOUT = 1;

    private Binary() {}

    interface Encoder {
        void write(DataOutputStream out) throws IOException;
    }

    interface Decoder<T> {
        T read(DataInputStream in) throws IOException;
    }

    static byte[] encode(Encoder encoder) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(192);
        bytes.write(LAYOUT);
        try {
            encoder.write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static <T> T decode(String key, byte[] value, Decoder<T> decoder) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(value));
            int layout = in.readUnsignedByte();
            if (layout != LAYOUT) {
                throw new IOException("unknown layout " + layout);
            }
            return decoder.read(in);
        } catch (IOException | IllegalArgumentException e) {
            throw new UndecodableStateException("entry '" + Text.quote(key) + "' of the event store is malformed", e);
        }
    }

    static void writeVersion(DataOutputStream out, Version version) throws IOException {
        out.writeLong(version.epoch());
        out.writeLong(version.revision());
        out.writeLong(version.link());
    }

    static Version readVersion(DataInputStream in) throws IOException {
        return new Version(in.readLong(), in.readLong(), in.readLong());
    }

    static byte[] readRemaining(DataInputStream in) throws IOException {
        return in.readNBytes(in.available());
    }

    /** Reads the result of {@link io.distsync.CommitBuilder#add}. */
    static long sum(byte[] value) {
        return Long.parseLong(new String(value, StandardCharsets.US_ASCII));
    }
}
