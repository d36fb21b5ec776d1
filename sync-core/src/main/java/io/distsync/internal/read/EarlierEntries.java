package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a resumed listener has from before its subscription. A load of the map provides their keys, so that the listener
 * learns which of them vanish in a later gap. Any thread may provide the keys, and only the listener's task calls the other methods.
 */
final class EarlierEntries {

    /** The keys of a map at a version. */
    record Keys(Collection<String> keys, Version version) {

        /** No listener reaches this version. */
        static final Keys UNKNOWN = new Keys(List.of(), new Version(Long.MAX_VALUE, 0, 0));
    }

    private final Set<String> removedMeanwhile = new HashSet<>();
    private volatile @Nullable Keys provided;
    private @Nullable Version knownFrom;

    void provide(Keys keys) {
        provided = keys;
    }

    /** Notes a commit that the listener has received. */
    void onDelivered(List<? extends MapItem.Changed<?>> commit, DeliveredEntries<?> delivered) {
        if (knownFrom == null) {
            commit.stream()
                    .filter(change -> change.cause() != Change.Cause.WRITE)
                    .forEach(change -> removedMeanwhile.add(change.key()));
            addTo(delivered);
        }
    }

    /** Returns whether the delivered entries include all that a listener at this position has. */
    boolean areAmong(DeliveredEntries<?> delivered, Version position) {
        addTo(delivered);
        return knownFrom != null && !knownFrom.isNewerThan(position);
    }

    private void addTo(DeliveredEntries<?> delivered) {
        Keys keys = provided;
        if (keys != null) {
            provided = null;
            knownFrom = keys.version();
            delivered.assume(keys.keys().stream()
                    .filter(key -> !removedMeanwhile.contains(key))
                    .toList());
            removedMeanwhile.clear();
        }
    }
}
