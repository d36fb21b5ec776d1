package io.distsync.event.internal.format;

import io.distsync.CommitBuilder;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.version.Version;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The entry that lists the shared chunks of some busy streams. Only the node that has created a cohort extends it, and
 * only while the cohort has no {@linkplain Keys#seal seal}. Any other append to a member writes that seal, so two
 * checks prove that all members are unchanged.
 *
 * @param contents for each chunk, a length in bytes and then bits: each member has a 1 for each of its events, followed by a 0
 */
@SuppressWarnings("ArrayRecordComponent") // the array is never modified or compared
public record Cohort(String key, Version version, int members, int chunks, byte[] contents) {

    /** The numbers that a stream has in a chunk. */
    public record Extent(int chunk, long first, long last) {}

    public static Cohort create() {
        return new Cohort(Keys.cohort(Randomness.uuid()), Version.ABSENT, 0, 0, new byte[0]);
    }

    public static Cohort of(String key, Versioned<byte[]> stored) {
        return Binary.decode(
                key,
                stored.value(),
                in -> new Cohort(key, stored.version(), in.readUnsignedByte(), in.readUnsignedByte(), in.readBytes()));
    }

    /** Reads the existing cohorts of the pointers among the entries, by key. */
    public static Map<String, Cohort> read(SyncMap<byte[]> map, List<MapEntry<byte[]>> entries) {
        List<String> keys = entries.stream()
                .filter(CohortPointer::matches)
                .map(entry -> CohortPointer.of(entry).cohort())
                .distinct()
                .toList();
        return keys.isEmpty()
                ? Map.of()
                : map.read(Selection.keys(keys)).entries().stream()
                        .collect(Collectors.toMap(MapEntry::key, entry -> of(entry.key(), entry.versioned())));
    }

    public static void seal(CommitBuilder<byte[]> commit, String key) {
        commit.put(Keys.seal(key), new byte[0]);
    }

    public byte[] encode() {
        return Binary.encode(out -> {
            out.writeByte(members);
            out.writeByte(chunks);
            out.writeBytes(contents);
        });
    }

    public Cohort at(Version written) {
        return new Cohort(key, written, members, chunks, contents);
    }

    /** Returns the cohort with a further chunk, in which each member has the given number of events. */
    public Cohort withChunk(int[] counts) {
        BitSet bits = new BitSet(counts.length + Chunk.MAX_EVENTS);
        int next = 0;
        for (int count : counts) {
            bits.set(next, next + count);
            next += count + 1;
        }
        byte[] added = bits.toByteArray();
        byte[] extended = ByteBuffer.allocate(contents.length + 1 + added.length)
                .put(contents)
                .put((byte) added.length)
                .put(added)
                .array();
        return new Cohort(key, version, counts.length, chunks + 1, extended);
    }

    /** Locates the events of a member that has joined with the given number. */
    public List<Extent> extents(int member, long first) {
        return Binary.parse(key, contents, in -> {
            List<Extent> extents = new ArrayList<>();
            long next = first;
            for (int chunk = 0; chunk < chunks; chunk++) {
                int count = countOf(member, BitSet.valueOf(in.readBytes()));
                if (count > 0) {
                    extents.add(new Extent(chunk, next, next + count - 1));
                    next += count;
                }
            }
            return extents;
        });
    }

    private static int countOf(int member, BitSet bits) {
        int start = 0;
        for (int i = 0; i < member; i++) {
            start = bits.nextClearBit(start) + 1;
        }
        return bits.nextClearBit(start) - start;
    }
}
