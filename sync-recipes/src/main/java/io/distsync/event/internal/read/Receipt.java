package io.distsync.event.internal.read;

import io.distsync.SyncMap;
import io.distsync.event.EventsGoneException;
import io.distsync.event.internal.format.Binary;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The numbers of the events that one append or command has written. A receipt expires with the idempotency window. */
public record Receipt(long first, int count) {

    public static Receipt of(String key, byte[] value) {
        return Binary.decode(key, value, in -> new Receipt(in.readNumber(), in.readUnsignedByte()));
    }

    public static @Nullable Receipt find(SyncMap<byte[]> map, String key) {
        return map.get(key).map(stored -> of(key, stored.value())).orElse(null);
    }

    public byte[] encode() {
        return Binary.encode(out -> {
            out.writeNumber(first);
            out.writeByte(count);
        });
    }

    /** Reads the events with these numbers. The result is empty if one of them was trimmed. */
    public List<StoredEvent> read(SyncMap<byte[]> map, String stream) {
        Cursor cursor = new StreamCursor(map, stream, first - 1, Version.ABSENT);
        List<StoredEvent> events = new ArrayList<>();
        try {
            do {
                events.addAll(cursor.next(count - events.size()));
            } while (events.size() < count && !cursor.isAtEnd());
            return events;
        } catch (EventsGoneException trimmed) {
            return List.of();
        }
    }
}
