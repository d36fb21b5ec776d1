package io.distsync;

import io.distsync.backend.Check;
import io.distsync.internal.text.TokenFormat;
import io.distsync.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of {@link SyncMap#commit}. */
public sealed interface CommitOutcome<V> {

    /** Returns the version of the topic's latest change, including the changes of this commit. */
    Version head();

    /** Returns the entries that {@link CommitBuilder#select} requested. */
    MapPage<V> selected();

    /** Returns whether the commit was applied. */
    boolean isCommitted();

    /**
     * The commit was applied. If this node cannot decode a written or selected entry, only {@link Versioned#value} throws.
     *
     * @param written the result of each mutation, in order
     */
    record Committed<V>(Version head, List<Written<V>> written, MapPage<V> selected) implements CommitOutcome<V> {

        public Committed {
            written = List.copyOf(written);
        }

        @Override
        public boolean isCommitted() {
            return true;
        }
    }

    /** The commit changed nothing, because the listed checks failed. */
    record Conflict<V>(Version head, List<Failed<V>> failed, MapPage<V> selected) implements CommitOutcome<V> {

        public Conflict {
            failed = List.copyOf(failed);
        }

        @Override
        public boolean isCommitted() {
            return false;
        }
    }

    /**
     * The result of one mutation.
     *
     * @param key the entry's key, which the store generates for a sequential put
     * @param versioned the entry after the mutation. Deleting an absent entry yields {@link Version#ABSENT}
     * @param effective whether the mutation changed the topic and used a revision
     */
    record Written<V>(String key, Versioned<V> versioned, boolean effective) {}

    /**
     * A check that failed.
     *
     * @param current the stored entry, which may be absent, or {@code null} for a fence check
     * @param fence the highest token that the fence has seen, or {@code null} for other checks
     */
    record Failed<V>(
            Check check,
            @Nullable Versioned<V> current,
            @Nullable Version fence) {

        @Override
        public String toString() {
            String token = fence == null ? null : TokenFormat.format(fence);
            return "Failed[check=" + check + ", current=" + current + ", fence=" + token + "]";
        }
    }
}
