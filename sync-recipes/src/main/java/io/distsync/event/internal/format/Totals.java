package io.distsync.event.internal.format;

import io.distsync.CommitBuilder;
import io.distsync.MapEntry;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import java.util.List;

/**
 * The size of an event store and the revision of its last chunk.
 *
 * @param freedBytes the size that the trimmed events had when they were appended, less the {@link Keys#RESIZED} bytes
 */
public record Totals(long appendedBytes, long freedBytes, long lastRevision) {

    public static final Totals EMPTY = new Totals(0, 0, 0);
    public static final List<String> KEYS = List.of(Keys.APPENDED, Keys.TRIMMED, Keys.RESIZED);
    public static final Selection SELECTION = Selection.keys(KEYS);

    public static Totals of(List<MapEntry<byte[]>> entries) {
        Totals totals = EMPTY;
        for (MapEntry<byte[]> entry : entries) {
            totals = switch (entry.key()) {
                case Keys.APPENDED -> totals.afterAppend(entry.versioned());
                case Keys.TRIMMED -> totals.less(TrimMark.of(entry.versioned()).freedBytes());
                case Keys.RESIZED -> totals.less(-Binary.sum(entry.value()));
                default -> totals;
            };
        }
        return totals;
    }

    /** Adds the growth that a removal causes, which is usually negative. */
    public static void resize(CommitBuilder<byte[]> commit, long growth) {
        if (growth != 0) {
            commit.add(Keys.RESIZED, growth);
        }
    }

    /** Applies a new value of {@link Keys#APPENDED}, which follows the last chunk and the index entry. */
    public Totals afterAppend(Versioned<byte[]> appended) {
        return new Totals(
                Binary.sum(appended.value()), freedBytes, appended.version().revision() - 2);
    }

    private Totals less(long bytes) {
        return new Totals(appendedBytes, freedBytes + bytes, lastRevision);
    }

    /** A trim by release 7b9415ca frees the original size of an erased event again, so the sum can be too low. */
    public long bytes() {
        return Math.max(0, appendedBytes - freedBytes);
    }
}
