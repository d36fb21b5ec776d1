package io.distsync.backend.support;

import io.distsync.backend.RequestId;
import java.util.Arrays;

/**
 * Tells at which revision a request was committed, for the requests the log still holds. Not thread-safe.
 *
 * <p>An open-addressing table of primitive longs: nothing on the hot path is allocated, and no reference is written
 * that the garbage collector would have to track. Entries are not removed one by one; those older than the log are
 * dropped when the table is rebuilt, and until then fail the caller's look into the log.
 */
final class RequestMemory {

    private static final int SENDER = 0;
    private static final int SEQUENCE = 1;
    private static final int REVISION = 2;
    private static final int WIDTH = 3;
    private static final int NOT_FOUND = -1;
    private static final int INITIAL_CAPACITY = 2;
    private static final long[] EMPTY = {};

    /** Slots of {@value #WIDTH} longs; revision 0 marks a free one. */
    private long[] table = EMPTY;

    /** The table before the last rebuild, if it has the same size. */
    private long[] spare = EMPTY;

    private int used;

    /**
     * Looks for a request. The answer is for {@link #revision} and, if nothing was remembered in between, {@link
     * #remember}: so a commit looks once.
     */
    int find(RequestId request) {
        return table.length == 0 ? NOT_FOUND : offset(request.sender(), request.sequence());
    }

    /** The first revision of the commit found, or 0 if the request is not known. */
    long revision(int found) {
        return found == NOT_FOUND ? 0 : table[found + REVISION];
    }

    /** Remembers a request that was looked for and not known. */
    void remember(int found, RequestId request, long revision, long oldestRevision) {
        if ((used + 1) * 4 > table.length / WIDTH * 3) {
            rebuild(oldestRevision);
            put(offset(request.sender(), request.sequence()), request.sender(), request.sequence(), revision);
        } else {
            put(found, request.sender(), request.sequence(), revision);
        }
    }

    private void put(int offset, long sender, long sequence, long revision) {
        table[offset + SENDER] = sender;
        table[offset + SEQUENCE] = sequence;
        table[offset + REVISION] = revision;
        used++;
    }

    /** Offset of the slot that holds the request, or of the free one where it belongs. */
    private int offset(long sender, long sequence) {
        int mask = table.length / WIDTH - 1;
        // The sequence of one sender counts up: neighbours in time become neighbours in memory.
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
     * Keeps what the log still holds, in a table with room for as much again. A table of the size wanted is reused: a hot
     * topic comes here every few hundred commits.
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
