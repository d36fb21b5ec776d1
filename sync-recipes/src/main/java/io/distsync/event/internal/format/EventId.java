package io.distsync.event.internal.format;

import java.util.UUID;

/** The id of a new event. A generated id is stored as an empty text and 16 bytes. */
public sealed interface EventId {

    void writeTo(Binary.Output out);

    static String read(Binary.Input in) {
        String text = in.readText();
        return text.isEmpty() ? new UUID(in.readLong(), in.readLong()).toString() : text;
    }

    record Chosen(String text) implements EventId {
        @Override
        public void writeTo(Binary.Output out) {
            out.writeText(text);
        }
    }

    record Generated(long high, long low) implements EventId {
        @Override
        public void writeTo(Binary.Output out) {
            out.writeText("");
            out.writeLong(high);
            out.writeLong(low);
        }
    }
}
