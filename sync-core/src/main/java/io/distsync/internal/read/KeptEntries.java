package io.distsync.internal.read;

import io.distsync.backend.Change.Cause;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values of the entries at the position of one listener. They provide previous values, and the contents for a listener that takes
 * over from another node. Only the listener's task uses an instance.
 */
final class KeptEntries<V> {

    /** The number of removals that a listener receives again when it takes over. */
    static final int MAX_REMOVALS = 1_000;

    /** A change with the value that it replaces, if that is known and wanted. */
    record Step<V>(MapItem.Changed<V> change, @Nullable ViewValue<V> replaced) {

        @Nullable
        V previous() {
            return replaced == null ? null : replaced.read().value();
        }

        Version version() {
            return change.value().version();
        }
    }

    private final TopicFormat<V> format;
    private final boolean providesPrevious;
    private final Map<String, ViewValue<V>> values = new HashMap<>();

    /** The latest removals of keys that are still absent, oldest first. Only for a listener that can take over. */
    private final @Nullable Map<String, Step<V>> removals;

    private Version removalsKnownAfter = Version.ABSENT;

    KeptEntries(TopicFormat<V> format, boolean providesPrevious, boolean keepsRemovals) {
        this.format = format;
        this.providesPrevious = providesPrevious;
        this.removals = keepsRemovals ? new LinkedHashMap<>() : null;
    }

    Step<V> apply(MapItem.Changed<V> change) {
        boolean isWrite = change.cause() == Cause.WRITE;
        ViewValue<V> last = isWrite ? values.put(change.key(), toKeep(change.value())) : values.remove(change.key());
        // The listener has not received the version in between if it was undecodable.
        boolean isPrevious = providesPrevious && last != null && last.version().equals(change.previous());
        Step<V> step = new Step<>(change, isPrevious ? last : null);
        if (removals != null) {
            removals.remove(change.key());
            if (!isWrite) {
                removals.put(change.key(), step);
            }
            if (removals.size() > MAX_REMOVALS) {
                Step<V> oldest = removals.values().iterator().next();
                removals.remove(oldest.change().key());
                removalsKnownAfter = oldest.version();
            }
        }
        return step;
    }

    private ViewValue<V> toKeep(ViewValue<V> value) {
        return providesPrevious ? value.isolated(format) : value;
    }

    /** Records the head of the first contents, which do not show the removals up to it. */
    void startAt(Version head) {
        removalsKnownAfter = head.revision() == 0 ? Version.ABSENT : head;
    }

    /** Returns the version up to which {@link #contents} may lack removals. */
    Version removalsKnownAfter() {
        return removalsKnownAfter;
    }

    /** Returns a write for each entry, and the latest removals, ordered by version. */
    List<Step<V>> contents() {
        List<Step<V>> steps = new ArrayList<>(removals == null ? List.of() : removals.values());
        values.forEach((key, value) ->
                steps.add(new Step<>(new MapItem.Changed<>(key, value, Version.ABSENT, Cause.WRITE), null)));
        steps.sort(Comparator.comparing(Step::version));
        return steps;
    }
}
