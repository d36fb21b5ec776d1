package io.distsync.event;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The last entry of a stream, which is a chunk or a pointer. The stream is unchanged if the entry and its group have
 * these versions, and no entry starts at the next number.
 *
 * @param first the number in the key of the entry
 * @param number the version of the stream
 * @param version the version of the entry
 * @param shared {@code null} for a chunk
 */
record Tail(
        long first, long number, Version version, @Nullable Shared shared) {

    /** The tail of a new stream. Number 0 is absent until the stream is trimmed. */
    static final Tail EMPTY = new Tail(0, 0, Version.ABSENT, null);

    /** A {@link GroupPointer} and the version of its group. */
    record Shared(String group, int member, Version groupVersion) {}

    static Selection selection(String stream) {
        return Selection.last(Keys.stream(stream), 1);
    }

    /** Returns {@code null} if the selected entry is a pointer whose group is not among the given groups. */
    static @Nullable Tail of(MapPage<byte[]> selected, Map<String, Group> groups) {
        return selected.entries().isEmpty() ? EMPTY : of(selected.entries().get(0), groups);
    }

    static @Nullable Tail of(MapEntry<byte[]> entry, Map<String, Group> groups) {
        if (!GroupPointer.matches(entry)) {
            return Chunk.of(entry).tail();
        }
        GroupPointer pointer = GroupPointer.of(entry);
        Group group = groups.get(pointer.group());
        long first = Keys.numberOf(entry.key());
        List<Group.Extent> extents = group == null ? List.of() : group.extents(pointer.member(), first);
        return group == null || extents.isEmpty()
                ? null
                : new Tail(
                        first,
                        extents.get(extents.size() - 1).last(),
                        entry.versioned().version(),
                        new Shared(group.key(), pointer.member(), group.version()));
    }

    /** Returns whether this is the tail of a member in exactly this version of the group. */
    boolean isIn(Group group) {
        return shared != null
                && shared.group().equals(group.key())
                && shared.groupVersion().equals(group.version());
    }

    /** Returns the tail of a member after only other members have extended the group. */
    Tail in(Group group) {
        return isIn(group)
                ? this
                : new Tail(
                        first,
                        number,
                        version,
                        new Shared(group.key(), Objects.requireNonNull(shared).member(), group.version()));
    }
}
