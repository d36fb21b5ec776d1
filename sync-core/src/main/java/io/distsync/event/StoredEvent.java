package io.distsync.event;

import io.distsync.log.Text;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.Map;

/** An encoded event or its tombstone. The tombstone of an erased event keeps the id, and that of a trimmed event is empty. */
@SuppressWarnings("ArrayRecordComponent") // the arrays are never modified or compared
record StoredEvent(String stream, long number, Version position, byte[] encoded) {

    private static final byte LIVE = 'L';
    private static final byte ERASED = 'E';

    record Body(String id, String type, long epochMillis, Map<String, String> metadata, byte[] data) {}

    static byte[] encode(EventId id, String type, long epochMillis, Map<String, String> metadata, byte[] data) {
        return Binary.encode(data.length + 64, out -> {
            out.writeByte(LIVE);
            id.writeTo(out);
            out.writeText(type);
            out.writeNumber(epochMillis);
            out.writeNumber(metadata.size());
            for (Map.Entry<String, String> entry : metadata.entrySet()) {
                out.writeText(entry.getKey());
                out.writeText(entry.getValue());
            }
            out.writeBytes(data);
        });
    }

    byte[] erased() {
        return Binary.encode(out -> {
            out.writeByte(ERASED);
            out.writeText(id());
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
            String type = in.readText();
            long epochMillis = in.readNumber();
            int entries = in.readLength();
            Map<String, String> metadata = entries == 0 ? Map.of() : new HashMap<>();
            for (int i = 0; i < entries; i++) {
                metadata.put(in.readText(), in.readText());
            }
            return new Body(id, type, epochMillis, metadata, in.readBytes());
        });
    }

    private static String readId(Binary.Input in) {
        in.readUnsignedByte(); // the tag
        return EventId.read(in);
    }

    @Override
    public String toString() {
        return "event " + number + " of stream '" + Text.quote(stream) + "'";
    }
}
