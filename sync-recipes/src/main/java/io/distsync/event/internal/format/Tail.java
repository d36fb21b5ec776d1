package io.distsync.event.internal.format;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The last entry of a stream, which is a chunk or a pointer. The stream is unchanged if the entry and its cohort have
 * these versions, and no entry starts at the next number.
 *
 * @param first the number in the key of the entry
 * @param number the version of the stream
 * @param version the version of the entry
 * @param shared {@code null} for a chunk
 */
public record Tail(
        long first, long number, Version version, @Nullable Shared shared) {

    /** The tail of a new stream. Number 0 is absent until the stream is trimmed. */
    public static final Tail EMPTY = new Tail(0, 0, Version.ABSENT, null);

    /** A {@link CohortPointer} and the version of its cohort. */
    public record Shared(String cohort, int member, Version cohortVersion) {}

    public static Selection selection(String stream) {
        return Selection.last(Keys.stream(stream), 1);
    }

    /** Returns {@code null} if the selected entry is a pointer whose cohort is not among the given cohorts. */
    public static @Nullable Tail of(MapPage<byte[]> selected, Map<String, Cohort> cohorts) {
        return selected.entries().isEmpty() ? EMPTY : of(selected.entries().get(0), cohorts);
    }

    public static @Nullable Tail of(MapEntry<byte[]> entry, Map<String, Cohort> cohorts) {
        if (!CohortPointer.matches(entry)) {
            return Chunk.of(entry).tail();
        }
        CohortPointer pointer = CohortPointer.of(entry);
        Cohort cohort = cohorts.get(pointer.cohort());
        long first = Keys.numberOf(entry.key());
        List<Cohort.Extent> extents = cohort == null ? List.of() : cohort.extents(pointer.member(), first);
        return cohort == null || extents.isEmpty()
                ? null
                : new Tail(
                        first,
                        extents.get(extents.size() - 1).last(),
                        entry.versioned().version(),
                        new Shared(cohort.key(), pointer.member(), cohort.version()));
    }

    /** Returns whether this is the tail of a member in exactly this version of the cohort. */
    public boolean isIn(Cohort cohort) {
        return shared != null
                && shared.cohort().equals(cohort.key())
                && shared.cohortVersion().equals(cohort.version());
    }

    /** Returns the tail of a member after only other members have extended the cohort. */
    public Tail in(Cohort cohort) {
        return isIn(cohort)
                ? this
                : new Tail(
                        first,
                        number,
                        version,
                        new Shared(cohort.key(), Objects.requireNonNull(shared).member(), cohort.version()));
    }
}
