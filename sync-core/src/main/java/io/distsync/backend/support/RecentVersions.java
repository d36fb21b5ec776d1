package io.distsync.backend.support;

import io.distsync.version.Version;
import java.util.Arrays;

/**
 * A cache of recently delivered versions that distinguishes a duplicate from a rewind without a log read. The cache is
 * direct-mapped by revision, so a new version may evict an older version.
 */
final class RecentVersions {

    private static final int INITIAL_SIZE = 4;

    /** Pairs of revision and link. Revision 0 marks a free pair. The table grows on demand. */
    private long[] table = new long[2 * INITIAL_SIZE];

    private int added;

    /** @param maxSize the number of versions up to which the cache may grow for this version, a power of two */
    void add(Version version, int maxSize) {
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

    /** Ignores the epoch, because the link already hashes it. */
    boolean contains(Version version) {
        int offset = offset(version.revision());
        return version.revision() != 0 && table[offset] == version.revision() && table[offset + 1] == version.link();
    }

    /** Returns whether the cache has another change with this revision. */
    boolean contradicts(Version version) {
        int offset = offset(version.revision());
        return table[offset] == version.revision() && table[offset + 1] != version.link();
    }

    void clear() {
        Arrays.fill(table, 0);
    }

    private int offset(long revision) {
        return 2 * ((int) revision & (table.length / 2 - 1));
    }
}
