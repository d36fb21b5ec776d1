package io.distsync.registry;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which instances a view lists. The caller supplies the feed's events and the time. Not thread-safe.
 *
 * <p>An instance is normally removed together with its entry. After an outage or a loss of data, however, the instance
 * may be alive and about to register again. It stays listed as a <em>suspect</em> until the store has been available
 * for one lease of that instance.
 *
 * <p>A snapshot that continues the known history does not indicate a loss of data, even if the view skipped changes.
 */
final class Roster {

    private record Listing(StoredInstance stored, long leaseNanos, boolean suspect) {

        Listing asSuspect() {
            return new Listing(stored, leaseNanos, true);
        }
    }

    private final Map<String, Listing> listings = new TreeMap<>();

    /** The {@linkplain OutOfServiceMark marks} by key. */
    private final Map<String, StoredInstance> marks = new HashMap<>();

    /** The version of the last known change. */
    private Version position = Version.ABSENT;

    private FeedState state = FeedState.RESYNCING;

    private boolean unavailable;

    /** Whether the store has ever been unavailable or lost data. */
    private boolean hadOutage;

    private long recoveredAt;
    private int suspectCount;

    /** Applies a snapshot and returns whether the list changed. */
    boolean snapshot(Collection<MapEntry<StoredInstance>> entries, Version head, long now) {
        if (!position.isAbsent() && !continues(head)) {
            hadOutage = true;
            recoveredAt = now;
        }
        position = head;
        boolean changed = false;
        Set<String> present = new HashSet<>();
        for (MapEntry<StoredInstance> entry : entries) {
            present.add(entry.key());
            changed |= present(entry.key(), entry.value());
        }
        changed |= marks.keySet().retainAll(present);
        for (String id : List.copyOf(listings.keySet())) {
            if (!present.contains(id)) {
                changed |= onMissing(id, now);
            }
        }
        return changed;
    }

    /** Returns whether the head continues the known history, without a rewind or a new epoch. */
    private boolean continues(Version head) {
        return head.epoch() == position.epoch() && !position.isNewerThan(head);
    }

    /** Applies changes and returns whether the list changed. */
    boolean changes(List<MapChange<StoredInstance>> changes, long now) {
        boolean changed = false;
        for (MapChange<StoredInstance> change : changes) {
            position = change.versioned().version();
            if (change.versioned().present()) {
                changed |= present(change.key(), change.versioned().value());
            } else if (OutOfServiceMark.isKey(change.key())) {
                changed |= marks.remove(change.key()) != null;
            } else if (change.cause() == Change.Cause.EXPIRED) {
                changed |= onMissing(change.key(), now);
            } else {
                changed |= remove(change.key());
            }
        }
        return changed;
    }

    /** Records a new state of the feed. */
    void state(FeedState next, long now) {
        state = next;
        if (next == FeedState.STALE) {
            unavailable = true;
            hadOutage = true;
        } else if (next == FeedState.CURRENT && unavailable) {
            unavailable = false;
            recoveredAt = now;
        }
    }

    /** Removes the suspects whose grace period has ended, and returns whether the list changed. */
    boolean evictSuspects(long now) {
        boolean changed = false;
        for (Map.Entry<String, Listing> listing : List.copyOf(listings.entrySet())) {
            if (!unavailable && listing.getValue().suspect && isPastGracePeriod(listing.getValue(), now)) {
                changed |= remove(listing.getKey());
            }
        }
        return changed;
    }

    boolean hasSuspects() {
        return suspectCount > 0;
    }

    FeedState state() {
        return state;
    }

    /**
     * Returns the time until {@link #evictSuspects} is due. It is empty if there is no suspect or the store is unavailable.
     */
    OptionalLong nanosUntilEviction(long now) {
        if (unavailable || suspectCount == 0) {
            return OptionalLong.empty();
        }
        return listings.values().stream()
                .filter(Listing::suspect)
                .mapToLong(listing -> Math.max(0, recoveredAt + listing.leaseNanos - now))
                .min();
    }

    /** Returns the instances sorted by id. */
    List<ServiceInstance> instances() {
        return listings.values().stream()
                .map(listing -> OutOfServiceMark.apply(marks, listing.stored))
                .toList();
    }

    private boolean present(String id, StoredInstance stored) {
        if (OutOfServiceMark.isKey(id)) {
            return !stored.equals(marks.put(id, stored));
        }
        Listing now =
                new Listing(stored, Duration.ofMillis(stored.leaseMillis()).toNanos(), false);
        Listing before = listings.put(id, now);
        if (before != null && before.suspect) {
            suspectCount--;
        }
        return before == null
                || !OutOfServiceMark.apply(marks, before.stored).equals(OutOfServiceMark.apply(marks, stored));
    }

    private boolean onMissing(String id, long now) {
        Listing before = listings.get(id);
        if (before == null || before.suspect) {
            return false;
        }
        if (!unavailable && isPastGracePeriod(before, now)) {
            return remove(id);
        }
        listings.put(id, before.asSuspect());
        suspectCount++;
        return false;
    }

    private boolean isPastGracePeriod(Listing listing, long now) {
        return !hadOutage || now - recoveredAt - listing.leaseNanos >= 0;
    }

    private boolean remove(String id) {
        Listing before = listings.remove(id);
        if (before != null && before.suspect) {
            suspectCount--;
        }
        return before != null;
    }
}
