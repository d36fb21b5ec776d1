package io.distsync.event;

import io.distsync.MapEntry;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The reference to one chunk in an index entry. A commit writes its chunks and then its index entry, so the revision
 * of each chunk follows from the revision of that entry.
 *
 * @param size the estimated memory of the chunk
 * @param index the version of the index entry
 */
record IndexItem(String key, int events, int size, long revision, Version index) {

    /** The approximate memory that a store needs for an entry in addition to its key and value. */
    static final int ENTRY_OVERHEAD = 300;

    /** Redis holds a key four times: in two hash fields, in the sorted set of keys, and in the index entry. */
    static int sizeOf(String key, List<byte[]> events) {
        int size = ENTRY_OVERHEAD + 4 * key.length();
        for (byte[] event : events) {
            size += Integer.BYTES + event.length;
        }
        return size;
    }

    static byte[] encode(Map<String, List<byte[]>> chunks) {
        return Binary.encode(out -> {
            out.writeByte(chunks.size());
            for (Map.Entry<String, List<byte[]>> chunk : chunks.entrySet()) {
                out.writeUTF(chunk.getKey());
                out.writeByte(chunk.getValue().size());
                out.writeInt(sizeOf(chunk.getKey(), chunk.getValue()));
            }
        });
    }

    static List<IndexItem> of(MapEntry<byte[]> entry) {
        Version index = entry.versioned().version();
        return Binary.decode(entry.key(), entry.value(), in -> {
            List<IndexItem> items = new ArrayList<>();
            for (int distance = in.readUnsignedByte(); distance > 0; distance--) {
                items.add(new IndexItem(
                        in.readUTF(), in.readUnsignedByte(), in.readInt(), index.revision() - distance, index));
            }
            return items;
        });
    }

    boolean refersTo(Chunk chunk) {
        return chunk.origin().revision() == revision
                && chunk.origin().epoch() == index.epoch()
                && chunk.encodedEvents().size() == events;
    }
}
