package io.distsync.backend.kafka;

import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the commits of one topic from records that may be reordered, duplicated and interleaved. The number and
 * size of incomplete commits are bounded; subscriptions read evicted commits from the log. Only the polling thread uses
 * this class.
 */
final class CommitAssembler {

    /** More nodes than this rarely send commits of one topic at the same time. */
    private static final int MAX_INCOMPLETE = 16;

    private final long maxBytes;
    private @Nullable Map<Version, Parts> incomplete;
    private long bytes;

    /** @param maxBytes the limit for the payloads of incomplete commits */
    CommitAssembler(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    private static final class Parts {

        private final @Nullable Change[] changes;
        private int missing;
        private long bytes;

        Parts(int count) {
            changes = new Change[count];
            missing = count;
        }
    }

    /** Adds a change, and returns its commit if that is now complete. */
    @Nullable
    List<Change> add(Change change) {
        if (change.count() == 1) {
            return List.of(change);
        }
        Map<Version, Parts> known = incomplete;
        if (known == null) {
            known = new LinkedHashMap<>();
            incomplete = known;
        }
        Version commit = commitOf(change);
        Parts parts = known.get(commit);
        if (parts == null) {
            if (known.size() == MAX_INCOMPLETE) {
                evictOldest(known);
            }
            parts = new Parts(change.count());
            known.put(commit, parts);
        }
        if (parts.changes.length != change.count() || parts.changes[change.index()] != null) {
            return null;
        }
        parts.changes[change.index()] = change;
        parts.missing--;
        long size = size(change);
        parts.bytes += size;
        bytes += size;
        if (parts.missing > 0) {
            while (bytes > maxBytes) {
                evictOldest(known);
            }
            return null;
        }
        known.remove(commit);
        bytes -= parts.bytes;
        List<Change> whole = new ArrayList<>(parts.changes.length);
        Arrays.stream(parts.changes).forEach(whole::add);
        return whole;
    }

    private void evictOldest(Map<Version, Parts> known) {
        Iterator<Parts> oldest = known.values().iterator();
        bytes -= oldest.next().bytes;
        oldest.remove();
    }

    private static long size(Change change) {
        Payload payload = change.payload();
        return payload == null ? 0 : payload.bytes().length;
    }

    /** Identifies the commit by its first revision and the hash that all its links share. */
    private static Version commitOf(Change change) {
        Version version = change.version();
        return new Version(version.epoch(), version.revision() - change.index(), version.link() >>> Byte.SIZE);
    }
}
