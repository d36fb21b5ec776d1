package io.distsync.event.internal.format;

import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.version.Version;

/**
 * The mark of a deleted stream. An aggregate starts again after the marked event.
 *
 * @param number the number of the last deleted event
 * @param position the position of that event
 * @param version the version of the entry
 */
public record Deletion(long number, Version position, Version version) {

    static final Deletion NONE = new Deletion(0, Version.ABSENT, Version.ABSENT);

    public static Deletion of(String key, Versioned<byte[]> stored) {
        return Binary.decode(
                key, stored.value(), in -> new Deletion(in.readNumber(), in.readVersion(), stored.version()));
    }

    public static Deletion read(SyncMap<byte[]> map, String stream) {
        String key = Keys.deletion(stream);
        return map.get(key).map(stored -> of(key, stored)).orElse(NONE);
    }

    public static byte[] encode(StoredEvent last) {
        return Binary.encode(out -> {
            out.writeNumber(last.number());
            out.writeVersion(last.position());
        });
    }
}
