package io.distsync.election;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.Versioned;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The leader of an election and the queue of waiting candidates. Applying a change takes O(log n) time for n
 * candidates. Not thread-safe.
 */
final class Succession {

    static final String LEADER = "leader";
    static final String QUEUE_PREFIX = "candidate/";

    /** The order of election: highest priority first, then oldest entry first. */
    static final Comparator<Entry> ORDER = Comparator.comparing((Entry entry) -> -(long) entry.member.priority())
            .thenComparing(Entry::version);

    /**
     * The entry of the leader or of a waiting candidate.
     *
     * @param seenAt the monotonic time when this process first saw the entry
     */
    record Entry(Version version, StoredCandidate member, long seenAt) {}

    private final Map<String, Entry> entriesByKey = new HashMap<>();
    private final TreeSet<Entry> queue = new TreeSet<>(ORDER);
    private Version head = Version.ABSENT;

    /** Returns the version of the last known change. Individual entries may be newer. */
    Version head() {
        return head;
    }

    @Nullable
    Entry leader() {
        return entriesByKey.get(LEADER);
    }

    /** Returns the first candidate in the queue, or {@code null} if the queue is empty. */
    @Nullable
    Entry next() {
        return queue.isEmpty() ? null : queue.first();
    }

    /** Returns the queue entry of a candidate, or {@code null} if it has none. */
    @Nullable
    Entry waiting(String id) {
        return entriesByKey.get(key(id));
    }

    boolean isLedBy(String id) {
        Entry leader = leader();
        return leader != null && leader.member.id().equals(id);
    }

    /** Returns the key of a candidate's queue entry. */
    static String key(String id) {
        return QUEUE_PREFIX + id;
    }

    // --- changes ----------------------------------------------------------------------------------------------------

    /** Replaces all entries with a snapshot. Unchanged entries keep the time when they were first seen. */
    void replace(Collection<MapEntry<StoredCandidate>> entries, Version newHead, long now) {
        Map<String, Entry> before = Map.copyOf(entriesByKey);
        entriesByKey.clear();
        queue.clear();
        head = newHead;
        for (MapEntry<StoredCandidate> entry : entries) {
            Entry known = before.get(entry.key());
            Version version = entry.versioned().version();
            put(entry.key(), entry.versioned(), known != null && known.version.equals(version) ? known.seenAt : now);
        }
    }

    /** Returns whether a commit reuses a known revision in a later epoch. The known entries then include lost changes. */
    boolean isRewoundBy(List<MapChange<StoredCandidate>> changes) {
        Version first = changes.get(0).versioned().version();
        return first.isNewerThan(head) && first.revision() <= head.revision();
    }

    /** Applies the changes of a commit, skipping changes that are already known. */
    void apply(List<MapChange<StoredCandidate>> changes, long now) {
        for (MapChange<StoredCandidate> change : changes) {
            Versioned<StoredCandidate> after = change.versioned();
            if (!after.version().isNewerThan(head)) {
                continue;
            }
            head = after.version();
            Entry known = entriesByKey.get(change.key());
            if (known == null || head.isNewerThan(known.version)) {
                remove(change.key());
                if (after.present()) {
                    put(change.key(), after, now);
                }
            }
        }
    }

    private void put(String key, Versioned<StoredCandidate> stored, long seenAt) {
        Entry entry = new Entry(stored.version(), stored.value(), seenAt);
        entriesByKey.put(key, entry);
        if (key.startsWith(QUEUE_PREFIX)) {
            queue.add(entry);
        }
    }

    private void remove(String key) {
        Entry removed = entriesByKey.remove(key);
        if (removed != null) {
            queue.remove(removed);
        }
    }
}
