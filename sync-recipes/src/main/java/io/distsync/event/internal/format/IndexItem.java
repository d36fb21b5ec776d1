package io.distsync.event.internal.format;

import io.distsync.MapEntry;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The reference to one chunk in an index entry. A commit writes its chunks and then its index entry, so the revision
 * of each chunk follows from the revision of that entry.
 *
 * @param size the estimated memory of the chunk
 * @param index the version of the index entry
 */
public record IndexItem(String key, int events, int size, long revision, Version index) {

    /** The approximate memory that a store needs for an entry in addition to its key and value. */
    public static final int ENTRY_OVERHEAD = 300;

    /** Estimates the memory of a chunk. A shared chunk also accounts for the pointers that start with it. */
    public static int sizeOf(String key, List<Run> runs) {
        boolean shared = Keys.isOfCohort(key);
        boolean startsCohort = shared && Keys.numberOf(key) == 0;
        int size = (startsCohort ? 3 : 1) * sizeOfEntry(key); // includes the cohort and its seal
        for (Run run : runs) {
            if (shared) {
                size += Long.BYTES + run.stream().length() + (run.startsEntry() ? sizeOfEntry(run.stream()) : 0);
            }
            for (byte[] event : run.events()) {
                size += Integer.BYTES + event.length;
            }
        }
        return size;
    }

    /** Redis holds a key four times: in two hash fields, in the sorted set of keys, and in the index entry. */
    public static int sizeOfEntry(String key) {
        return ENTRY_OVERHEAD + 4 * key.length();
    }

    public static byte[] encode(Map<String, List<Run>> chunks) {
        return Binary.encode(out -> {
            out.writeByte(chunks.size());
            for (Map.Entry<String, List<Run>> chunk : chunks.entrySet()) {
                out.writeText(chunk.getKey());
                out.writeByte(Chunk.countEvents(chunk.getValue()));
                out.writeNumber(sizeOf(chunk.getKey(), chunk.getValue()));
            }
        });
    }

    /** Omits the layout and the count, so that a store can join the items of several appends. */
    public static byte[] encodeItems(Map<String, List<Run>> chunks) {
        byte[] entry = encode(chunks);
        return Arrays.copyOfRange(entry, 2, entry.length);
    }

    public static List<IndexItem> of(MapEntry<byte[]> entry) {
        Version index = entry.versioned().version();
        return Binary.decode(entry.key(), entry.value(), in -> {
            List<IndexItem> items = new ArrayList<>();
            for (int distance = in.readUnsignedByte(); distance > 0; distance--) {
                items.add(new IndexItem(
                        in.readText(),
                        in.readUnsignedByte(),
                        (int) in.readNumber(),
                        index.revision() - distance,
                        index));
            }
            return items;
        });
    }

    public boolean refersTo(Chunk chunk) {
        return Chunk.revisionOf(chunk.end()) == revision
                && chunk.end().epoch() == index.epoch()
                && Chunk.countEvents(chunk.runs()) == events;
    }
}
