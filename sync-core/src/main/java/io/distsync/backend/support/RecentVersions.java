package io.distsync.backend.support;

import io.distsync.version.Version;
import java.util.Arrays;

/**
 * The links of the last few versions that were delivered, to tell a repetition from a rewind without asking anybody. A
 * table with one slot for each revision modulo its size: what is overwritten is merely not known any more.
 */
final class RecentVersions {

    private static final int INITIAL_SIZE = 4;

    private final int maxSize;

    /** Revision and link side by side; revision 0 was never given out. Grows to its size as links come in. */
    private long[] table = new long[2 * INITIAL_SIZE];

    private int added;

    /**
     * An empty table.
     *
     * @param maxSize a power of two, at least 4
     */
    RecentVersions(int maxSize) {
        if (Integer.bitCount(maxSize) != 1 || maxSize < INITIAL_SIZE) {
            throw new IllegalArgumentException(
                    "size must be a power of two from " + INITIAL_SIZE + " on, but is " + maxSize);
        }
        this.maxSize = maxSize;
    }

    void add(Version version) {
        if (added < maxSize && ++added * 2 > table.length) {
            grow();
        }
        put(version.revision(), version.link());
    }

    private void put(long revision, long link) {
        int offset = offset(revision);
        table[offset] = revision;
        table[offset + 1] = link;
    }

    private void grow() {
        long[] old = table;
        table = new long[2 * old.length];
        for (int offset = 0; offset < old.length; offset += 2) {
            if (old[offset] != 0) {
                put(old[offset], old[offset + 1]);
            }
        }
    }

    /** The link is proof enough: it hashes the epoch too. */
    boolean contains(Version version) {
        int offset = offset(version.revision());
        return version.revision() != 0 && table[offset] == version.revision() && table[offset + 1] == version.link();
    }

    void clear() {
        Arrays.fill(table, 0);
    }

    private int offset(long revision) {
        return 2 * ((int) revision & (table.length / 2 - 1));
    }
}
