package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The retained log of a topic: a growing ring buffer of whole commits, ordered by revision. Not thread-safe. */
final class ChangeLog {

    private static final int INITIAL_CAPACITY = 1;

    private static final int REVISION = 0;
    private static final int LINK = 1;
    private static final int MILLIS = 2;
    private static final int DIGEST = 3;
    private static final int WIDTH = 4;

    static final int NOT_FOUND = -1;

    /** The position before the oldest retained change. */
    private long baseEpoch;

    private long baseRevision;

    private long baseLink;
    private boolean trimmed;
    private long newestEpoch;

    /**
     * The outcomes of each commit. The length is a power of two, or zero before the first commit to keep idle topics
     * small.
     */
    private List<@Nullable Change>[] ring = ring(0);

    /**
     * Holds {@value #WIDTH} numbers per commit: the revision and link of its last change, its store time, and its
     * digest. Searching and trimming read only this array, which avoids cache misses on old commits.
     */
    private long[] metadata = new long[0];

    private int oldest;
    private int size;

    ChangeLog(Version base) {
        baseEpoch = base.epoch();
        newestEpoch = baseEpoch;
        baseRevision = base.revision();
        baseLink = base.link();
        trimmed = baseRevision > 0;
    }

    /** Returns the retained commits, oldest first. */
    List<TopicImage.LoggedCommit> commits() {
        List<TopicImage.LoggedCommit> commits = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            commits.add(new TopicImage.LoggedCommit(outcomes(i), digest(i), metadata[ringIndex(i) * WIDTH + MILLIS]));
        }
        return commits;
    }

    /** Returns the position before the oldest retained change. */
    Version base() {
        return new Version(baseEpoch, baseRevision, baseLink);
    }

    /** Returns the revision of the oldest retained change, or the next revision if the log is empty. */
    long oldestRevision() {
        return baseRevision + 1;
    }

    /** Returns whether changes after the given version have been trimmed. */
    boolean isTrimmedBeyond(Version known) {
        return trimmed
                && (known.epoch() < baseEpoch || (known.epoch() == baseEpoch && known.revision() < baseRevision));
    }

    /**
     * Appends a commit.
     *
     * @param outcomes the change of each mutation, or {@code null} for a mutation without effect; contains at least one
     *     change
     * @param digest the result of {@link CommitFingerprint#digest(io.distsync.backend.Commit)}
     */
    void append(List<@Nullable Change> outcomes, long digest, long nowMillis) {
        if (size == ring.length) {
            grow();
        }
        int ringIndex = ringIndex(size);
        Version last = last(outcomes).version();
        newestEpoch = last.epoch();
        ring[ringIndex] = outcomes;
        metadata[ringIndex * WIDTH + REVISION] = last.revision();
        metadata[ringIndex * WIDTH + LINK] = last.link();
        metadata[ringIndex * WIDTH + MILLIS] = nowMillis;
        metadata[ringIndex * WIDTH + DIGEST] = digest;
        size++;
    }

    /** Returns how many of the oldest commits exceed both the count and the age of the retention. */
    int countExpendable(Retention retention, long newestRevision, long nowMillis) {
        int count = 0;
        while (count < size - 1) {
            int offset = ringIndex(count) * WIDTH;
            boolean amongLast = newestRevision - metadata[offset + REVISION] < retention.changes();
            if (amongLast
                    || (retention.ageMillis() > 0 && nowMillis - metadata[offset + MILLIS] < retention.ageMillis())) {
                break;
            }
            count++;
        }
        return count;
    }

    /** Returns how many of the oldest commits precede the time. The newest commit never counts. */
    int countOlderThan(long millis) {
        int count = 0;
        while (count < size - 1 && metadata[ringIndex(count) * WIDTH + MILLIS] < millis) {
            count++;
        }
        return count;
    }

    /** Returns the number of retained commits. */
    int size() {
        return size;
    }

    /** Drops the oldest commits. */
    void trim(int commits) {
        for (int i = 0; i < commits; i++) {
            int offset = oldest * WIDTH;
            if (baseEpoch != newestEpoch) {
                baseEpoch = last(ring[oldest]).version().epoch();
            }
            baseRevision = metadata[offset + REVISION];
            baseLink = metadata[offset + LINK];
            trimmed = true;
            clear(oldest);
            oldest = (oldest + 1) & (ring.length - 1);
            size--;
        }
    }

    /** Returns the index of the commit that contains the revision, or {@link #NOT_FOUND}. */
    int find(long revision) {
        int index = indexAfter(revision - 1);
        return index < size && revision > baseRevision ? index : NOT_FOUND;
    }

    List<@Nullable Change> outcomes(int index) {
        return ring[ringIndex(index)];
    }

    long digest(int index) {
        return metadata[ringIndex(index) * WIDTH + DIGEST];
    }

    /** Returns the changes after a position, up to the end of a commit, or {@link History.Gone}. */
    History after(Version position, int limit, Version head) {
        boolean fromStart = position.equals(base()) || (position.isAbsent() && !trimmed);
        if (!fromStart && !contains(position)) {
            return new History.Gone(base(), head);
        }
        List<Change> page = new ArrayList<>();
        for (int i = fromStart ? 0 : indexAfter(position.revision()); i < size; i++) {
            List<Change> changes = effective(outcomes(i));
            if (!page.isEmpty() && page.size() + changes.size() > limit) {
                break;
            }
            page.addAll(changes);
        }
        page.removeIf(change -> !change.version().isNewerThan(position));
        return new History.Changes(page, head);
    }

    /** Returns the end of the last commit that does not pass the revision, or the base. */
    Version positionUpTo(long revision) {
        int next = indexAfter(revision);
        return next == 0 ? base() : last(outcomes(next - 1)).version();
    }

    private boolean contains(Version position) {
        int index = find(position.revision());
        return index != NOT_FOUND
                && effective(outcomes(index)).stream()
                        .anyMatch(change -> change.version().equals(position));
    }

    /** Returns the non-null outcomes. */
    @SuppressWarnings("NullAway") // the loop proves that the list contains no null
    static List<Change> effective(List<@Nullable Change> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i) == null) {
                return outcomes.stream().filter(Objects::nonNull).toList();
            }
        }
        return outcomes;
    }

    /** Returns the last non-null outcome. */
    static Change last(List<@Nullable Change> outcomes) {
        for (int i = outcomes.size() - 1; ; i--) {
            Change change = outcomes.get(i);
            if (change != null) {
                return change;
            }
        }
    }

    /** Returns the index of the first commit that ends after the revision. */
    private int indexAfter(long revision) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (metadata[ringIndex(middle) * WIDTH + REVISION] <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int ringIndex(int index) {
        return (oldest + index) & (ring.length - 1);
    }

    @SuppressWarnings("NullAway") // unused elements of the ring are null
    private void clear(int ringIndex) {
        ring[ringIndex] = null;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java cannot create a generic array
    private static List<@Nullable Change>[] ring(int length) {
        return new List[length];
    }

    private void grow() {
        int capacity = Math.max(INITIAL_CAPACITY, ring.length * 2);
        List<@Nullable Change>[] larger = ring(capacity);
        long[] largerMetadata = new long[capacity * WIDTH];
        for (int i = 0; i < size; i++) {
            larger[i] = outcomes(i);
            System.arraycopy(metadata, ringIndex(i) * WIDTH, largerMetadata, i * WIDTH, WIDTH);
        }
        ring = larger;
        metadata = largerMetadata;
        oldest = 0;
    }
}
