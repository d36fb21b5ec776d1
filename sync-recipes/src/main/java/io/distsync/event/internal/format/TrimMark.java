package io.distsync.event.internal.format;

import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.version.Version;

/**
 * The progress of trimming.
 *
 * @param position the position of the last trimmed event
 * @param freedBytes the size of all trimmed events
 */
public record TrimMark(Version position, long freedBytes) {

    public static final TrimMark NONE = new TrimMark(Version.ABSENT, 0);

    public static TrimMark of(Versioned<byte[]> stored) {
        return Binary.decode(Keys.TRIMMED, stored.value(), in -> new TrimMark(in.readVersion(), in.readNumber()));
    }

    public static TrimMark read(SyncMap<byte[]> map) {
        return map.get(Keys.TRIMMED).map(TrimMark::of).orElse(NONE);
    }

    public byte[] encode() {
        return Binary.encode(out -> {
            out.writeVersion(position);
            out.writeNumber(freedBytes);
        });
    }
}
