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
import java.util.function.BiConsumer;

/** An event for a {@link MapListener}. */
sealed interface MapItem<V> {

    record Snapshot<V>(List<MapEntry<V>> entries, Version head) implements MapItem<V> {}

    /** The changes of one commit, with the first non-empty headers among them. */
    record Changes<V>(List<MapChange<V>> changes, Map<String, String> headers) implements MapItem<V> {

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
            List<MapChange<V>> decoded = new ArrayList<>(changes.size());
            List<Throwable> failures = new ArrayList<>(0);
            for (Change change : changes) {
                try {
                    decoded.add(format.change(change));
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
