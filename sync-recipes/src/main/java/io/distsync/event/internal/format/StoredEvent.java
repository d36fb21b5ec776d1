package io.distsync.event.internal.format;

import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.Map;

/** An encoded event or its tombstone. The tombstone of an erased event keeps the id, and that of a trimmed event is empty. */
@SuppressWarnings("ArrayRecordComponent") // the arrays are never modified or compared
public record StoredEvent(String stream, long number, Version position, byte[] encoded) {

    private static final byte LIVE = 'L';
    private static final byte ERASED = 'E';

    /** A live event that a command has caused. */
    private static final byte COMMANDED = 'C';

    /** The parts of an event that a redaction replaces, and the time at which they were created. */
    public record Content(String type, long epochMillis, Map<String, String> metadata, byte[] data) {}

    public static byte[] appended(EventId id, Content content) {
        return encode(LIVE, id, content.epochMillis(), content);
    }

    public static byte[] commanded(EventId id, Content content) {
        return encode(COMMANDED, id, content.epochMillis(), content);
    }

    private static byte[] encode(byte tag, EventId id, long epochMillis, Content content) {
        return Binary.encode(content.data().length + 64, out -> {
            out.writeByte(tag);
            id.writeTo(out);
            out.writeText(content.type());
            out.writeNumber(epochMillis);
            out.writeNumber(content.metadata().size());
            for (Map.Entry<String, String> entry : content.metadata().entrySet()) {
                out.writeText(entry.getKey());
                out.writeText(entry.getValue());
            }
            out.writeBytes(content.data());
        });
    }

    public record Body(String id, String type, long epochMillis, Map<String, String> metadata, byte[] data) {}

    /** Returns this event with another content. It keeps its id, and also its time unless it was erased. */
    public byte[] with(Content content) {
        long epochMillis = isLive() ? body().epochMillis() : content.epochMillis();
        return encode(isCommanded() ? COMMANDED : LIVE, new EventId.Chosen(id()), epochMillis, content);
    }

    public byte[] erased() {
        return Binary.encode(out -> {
            out.writeByte(ERASED);
            out.writeText(id());
        });
    }

    public byte[] trimmed() {
        return new byte[0];
    }

    public boolean isTrimmed() {
        return encoded.length == 0;
    }

    /** Counts a malformed event as live, so a reader fails instead of omitting it. */
    public boolean isLive() {
        return !isTrimmed() && (encoded.length < 2 || encoded[1] != ERASED);
    }

    public boolean isCommanded() {
        return encoded.length > 1 && encoded[1] == COMMANDED;
    }

    /** Returns the id, which is empty for a trimmed event. */
    public String id() {
        return isTrimmed() ? "" : Binary.decode(stream, encoded, StoredEvent::readId);
    }

    /** Returns the type name of a live event, without copying its data. */
    public String type() {
        return Binary.decode(stream, encoded, in -> {
            readId(in);
            return in.readText();
        });
    }

    public Body body() {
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
