package io.distsync.internal.read;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An event for a {@link MapListener}. */
sealed interface MapItem<V> {

    /** An entry of a snapshot. */
    record Stored<V>(
            String key, ViewValue<V> value, @Nullable String leaseId) {

        MapEntry<V> read() {
            return new MapEntry<>(key, value.read(), leaseId);
        }
    }

    /** A change of one entry. */
    record Changed<V>(String key, ViewValue<V> value, Version previous, Change.Cause cause) {

        MapChange<V> read() {
            return new MapChange<>(key, value.read(), previous, cause);
        }
    }

    /** The entries in scope, and the keys of those that exist but are missing from the list. */
    record Snapshot<V>(List<Stored<V>> entries, Set<String> undecodableKeys, Version head) implements MapItem<V> {}

    /** The changes of one commit, with the first non-empty headers among them. */
    record Changes<V>(List<Changed<V>> changes, Map<String, String> headers) implements MapItem<V> {

        /**
         * Decodes a commit and appends it to a stream. Decoding failures precede the decoded changes.
         *
         * @param skipped receives each change that cannot be decoded
         */
        static <V> void append(
                Broadcast<MapItem<V>> stream,
                TopicFormat<V> format,
                List<Change> changes,
                BiConsumer<Change, UndecodableStateException> skipped) {
            List<Changed<V>> decoded = new ArrayList<>(changes.size());
            List<Throwable> failures = new ArrayList<>(0);
            for (Change change : changes) {
                try {
                    decoded.add(new Changed<>(
                            change.key(), ViewValue.of(format, change), change.previous(), change.cause()));
                } catch (UndecodableStateException e) {
                    skipped.accept(change, e);
                    failures.add(TopicFormat.at(change.version(), e));
                }
            }
            if (!failures.isEmpty()) {
                stream.append(new Failed<>(failures));
            }
            if (!decoded.isEmpty()) {
                stream.append(new Changes<>(decoded, headers(changes)));
            }
        }

        private static Map<String, String> headers(List<Change> changes) {
            for (int i = 0; i < changes.size(); i++) {
                Map<String, String> headers = changes.get(i).headers();
                if (!headers.isEmpty()) {
                    return headers;
                }
            }
            return Map.of();
        }
    }

    record Reset<V>(Version from, Version to, ResetCause cause) implements MapItem<V> {}

    record State<V>(FeedState state) implements MapItem<V> {}

    /** The decoding failures of one commit or snapshot. */
    record Failed<V>(List<Throwable> reasons) implements MapItem<V> {

        /** Adds a reason, up to the maximum size of a commit. The limit bounds the memory for a large snapshot. */
        static void add(List<Throwable> reasons, Throwable reason) {
            if (reasons.size() < Limits.MAX_MUTATIONS) {
                reasons.add(reason);
            }
        }
    }
}
