package io.distsync.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** A set of topic names that keeps only 128 bits of each name's digest, in one table with open addressing. Not thread-safe. */
final class NameSet {

    private final MessageDigest sha256;
    private long[] table = new long[64];
    private int size;

    NameSet() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Returns whether the name is new. */
    boolean add(String name) {
        ByteBuffer digest = digest(name);
        if (!insert(digest.getLong() | 1, digest.getLong())) {
            return false;
        }
        if (++size > table.length / 8 * 3) {
            grow();
        }
        return true;
    }

    boolean contains(String name) {
        ByteBuffer digest = digest(name);
        return table[slot(digest.getLong() | 1, digest.getLong())] != 0;
    }

    boolean isEmpty() {
        return size == 0;
    }

    private ByteBuffer digest(String name) {
        return ByteBuffer.wrap(sha256.digest(name.getBytes(UTF_8)));
    }

    private boolean insert(long high, long low) {
        int slot = slot(high, low);
        boolean free = table[slot] == 0;
        table[slot] = high;
        table[slot + 1] = low;
        return free;
    }

    /** Returns the slot that holds the digest, or the free slot for it. The high half of a digest is never 0. */
    private int slot(long high, long low) {
        int mask = table.length - 2;
        int slot = (int) low & mask;
        while (table[slot] != 0 && (table[slot] != high || table[slot + 1] != low)) {
            slot = (slot + 2) & mask;
        }
        return slot;
    }

    private void grow() {
        long[] old = table;
        table = new long[old.length * 2];
        for (int i = 0; i < old.length; i += 2) {
            if (old[i] != 0) {
                insert(old[i], old[i + 1]);
            }
        }
    }
}
