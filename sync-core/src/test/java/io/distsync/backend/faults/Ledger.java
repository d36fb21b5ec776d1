package io.distsync.backend.faults;

import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state that fault runs write. It names its write and counts each worker's updates, so every applied update is
 * visible in both the log and the state.
 *
 * @param writeId the unique id of the write that produced this state
 * @param counts the number of updates by worker; an overwrite clears the counts
 */
record Ledger(String writeId, Map<String, Long> counts) {

    static final Ledger EMPTY = new Ledger("", Map.of());

    static final PayloadFormat<Ledger> FORMAT = Codec.json().format(Ledger.class);

    Ledger {
        counts = Map.copyOf(counts);
    }

    /** Returns the state after one update by the given worker. */
    Ledger plus(String worker, String id) {
        Map<String, Long> more = new TreeMap<>(counts);
        more.merge(worker, 1L, Long::sum);
        return new Ledger(id, more);
    }
}
