package io.distsync.backend.support;

import io.distsync.backend.RequestId;
import java.util.Arrays;

/**
 * Maps request ids to the revisions of their commits, as long as the log retains these commits. Not thread-safe.
 *
 * <p>The map is an open-addressing table of longs, so a commit allocates nothing and writes no reference. Only a
 * rebuild removes trimmed requests. The caller must therefore check that the log still contains a returned revision.
 */
final class RequestMemory {

    private static final int SENDER = 0;
    private static final int SEQUENCE = 1;
    private static final int REVISION = 2;
    private static final int WIDTH = 3;
    private static final int NOT_FOUND = -1;
    private static final int INITIAL_CAPACITY = 2;
    private static final long[] EMPTY = {};

    /** Buckets of {@value #WIDTH} longs. Revision 0 marks a free bucket. */
    private long[] table = EMPTY;

    /** The previous table, kept for reuse if it has the same size. */
    private long[] spare = EMPTY;

    private int used;

    /**
     * Returns the bucket of a request, for {@link #revision} and {@link #remember}, so that a commit needs only one
     * lookup. The next call of {@code remember} invalidates the result.
     */
    int find(RequestId request) {
        return table.length == 0 ? NOT_FOUND : offset(request.sender(), request.sequence());
    }

    /** Returns the first revision of the request's commit, or 0 if the request is unknown. */
    long revision(int bucket) {
        return bucket == NOT_FOUND ? 0 : table[bucket + REVISION];
    }

    /** Records an unknown request in the bucket that {@link #find} returned. */
    void remember(int bucket, RequestId request, long revision, long oldestRevision) {
        if ((used + 1) * 4 > table.length / WIDTH * 3) {
            rebuild(oldestRevision);
            put(offset(request.sender(), request.sequence()), request.sender(), request.sequence(), revision);
        } else {
            put(bucket, request.sender(), request.sequence(), revision);
        }
    }

    private void put(int offset, long sender, long sequence, long revision) {
        table[offset + SENDER] = sender;
        table[offset + SEQUENCE] = sequence;
        table[offset + REVISION] = revision;
        used++;
    }

    /** Returns the offset of the bucket that holds the request, or of the free bucket for it. */
    private int offset(long sender, long sequence) {
        int mask = table.length / WIDTH - 1;
        // Consecutive requests of one sender use adjacent buckets, which improves cache locality.
        int index = (int) (sequence + (sender ^ (sender >>> 32))) & mask;
        while (true) {
            int offset = index * WIDTH;
            if (table[offset + REVISION] == 0
                    || (table[offset + SENDER] == sender && table[offset + SEQUENCE] == sequence)) {
                return offset;
            }
            index = (index + 1) & mask;
        }
    }

    /**
     * Copies the retained requests into a table that is at most half full. Reuses the spare table if possible, because
     * a busy topic rebuilds every few hundred commits.
     */
    private void rebuild(long oldestRevision) {
        long[] old = table;
        int retained = 0;
        for (int offset = 0; offset < old.length; offset += WIDTH) {
            retained += isRetained(old, offset, oldestRevision) ? 1 : 0;
        }
        int capacity = INITIAL_CAPACITY;
        while (capacity < retained * 2 + 1) {
            capacity *= 2;
        }
        if (spare.length == capacity * WIDTH) {
            table = spare;
            Arrays.fill(table, 0);
        } else {
            table = new long[capacity * WIDTH];
        }
        spare = old.length == table.length ? old : EMPTY;
        used = 0;
        for (int offset = 0; offset < old.length; offset += WIDTH) {
            if (isRetained(old, offset, oldestRevision)) {
                long sender = old[offset + SENDER];
                long sequence = old[offset + SEQUENCE];
                put(offset(sender, sequence), sender, sequence, old[offset + REVISION]);
            }
        }
    }

    private static boolean isRetained(long[] table, int offset, long oldestRevision) {
        return table[offset + REVISION] != 0 && table[offset + REVISION] >= oldestRevision;
    }
}
