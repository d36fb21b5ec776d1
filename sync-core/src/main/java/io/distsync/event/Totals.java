package io.distsync.event;

import io.distsync.MapEntry;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import java.util.List;

/** The size of an event store and the revision of its last chunk. */
record Totals(long appendedBytes, long freedBytes, long lastRevision) {

    static final Totals EMPTY = new Totals(0, 0, 0);
    static final Selection SELECTION = Selection.keys(Keys.APPENDED, Keys.TRIMMED);

    static Totals of(List<MapEntry<byte[]>> entries) {
        Totals totals = EMPTY;
        for (MapEntry<byte[]> entry : entries) {
            totals = entry.key().equals(Keys.APPENDED)
                    ? totals.afterAppend(entry.versioned())
                    : new Totals(
                            totals.appendedBytes, TrimMark.of(entry.versioned()).freedBytes(), totals.lastRevision);
        }
        return totals;
    }

    /** Applies a new value of {@link Keys#APPENDED}, which follows the last chunk and the index entry. */
    Totals afterAppend(Versioned<byte[]> appended) {
        return new Totals(
                Binary.sum(appended.value()), freedBytes, appended.version().revision() - 2);
    }

    long bytes() {
        return appendedBytes - freedBytes;
    }
}
