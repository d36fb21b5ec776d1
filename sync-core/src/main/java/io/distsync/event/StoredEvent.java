package io.distsync.event;

import io.distsync.log.Text;
import io.distsync.version.Version;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** An encoded event or its tombstone. The tombstone of an erased event keeps the id, and that of a trimmed event is empty. */
@SuppressWarnings("ArrayRecordComponent") // the arrays are never modified or compared
record StoredEvent(String stream, long number, Version position, byte[] encoded) {

    private static final byte LIVE = 'L';
    private static final byte ERASED = 'E';

    record Body(String id, String type, long epochMillis, Map<String, String> metadata, byte[] data) {}

    static byte[] encode(String id, String type, long epochMillis, Map<String, String> metadata, byte[] data) {
        return Binary.encode(out -> {
            out.writeByte(LIVE);
            out.writeUTF(id);
            out.writeUTF(type);
            out.writeLong(epochMillis);
            out.writeShort(metadata.size());
            for (Map.Entry<String, String> entry : metadata.entrySet()) {
                out.writeUTF(entry.getKey());
                out.writeUTF(entry.getValue());
            }
            out.write(data);
        });
    }

    byte[] erased() {
        return Binary.encode(out -> {
            out.writeByte(ERASED);
            out.writeUTF(id());
        });
    }

    byte[] trimmed() {
        return new byte[0];
    }

    boolean isTrimmed() {
        return encoded.length == 0;
    }

    /** Counts a malformed event as live, so a reader fails instead of omitting it. */
    boolean isLive() {
        return !isTrimmed() && (encoded.length < 2 || encoded[1] != ERASED);
    }

    /** Returns the id, which is empty for a trimmed event. */
    String id() {
        return isTrimmed() ? "" : Binary.decode(stream, encoded, StoredEvent::readId);
    }

    Body body() {
        return Binary.decode(stream, encoded, in -> {
            String id = readId(in);
            String type = in.readUTF();
            long epochMillis = in.readLong();
            int entries = in.readUnsignedShort();
            Map<String, String> metadata = entries == 0 ? Map.of() : new HashMap<>();
            for (int i = 0; i < entries; i++) {
                metadata.put(in.readUTF(), in.readUTF());
            }
            return new Body(id, type, epochMillis, metadata, Binary.readRemaining(in));
        });
    }

    private static String readId(DataInputStream in) throws IOException {
        in.skipNBytes(1);
        return in.readUTF();
    }

    @Override
    public String toString() {
        return "event " + number + " of stream '" + Text.quote(stream) + "'";
    }
}
