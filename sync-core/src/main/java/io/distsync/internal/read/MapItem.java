package io.distsync.internal.read;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An event for a {@link io.distsync.MapListener}. */
sealed interface MapItem<V> {

    /** Returns the position of a listener after this item; see {@link ListenerCursor.Source#positionAfter}. */
    default @Nullable Version positionAfter(@Nullable Version before) {
        return before;
    }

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

    /**
     * The entries of a snapshot, in any order.
     *
     * @param undecodableKeys the keys of the entries that exist but are missing from the list
     * @param missingSince the versions of the changes during the load that have removed an entry or made it undecodable
     * @param errors some of the decoding failures
     * @param end the position at which the load was complete. No entry is newer
     */
    record Entries<V>(
            List<Stored<V>> stored,
            Set<String> undecodableKeys,
            Map<String, Version> missingSince,
            List<Throwable> errors,
            Version end) {}

    /** The entries of a snapshot, which may still be loading. Any thread may read them. */
    final class Contents<V> {

        private volatile @Nullable Entries<V> entries;
        private volatile boolean pending = true;

        void complete(Entries<V> loaded) {
            entries = loaded;
            pending = false;
        }

        void abandon() {
            pending = false;
        }

        boolean isPending() {
            return pending;
        }

        /** Returns {@code null} if the load is pending or was abandoned. */
        @Nullable
        Entries<V> entries() {
            return entries;
        }
    }

    /** The entries in scope, which include every change up to the head. The changes after the head follow. */
    record Snapshot<V>(Version head, Contents<V> contents) implements MapItem<V> {

        static <V> Snapshot<V> of(Version head, Entries<V> entries) {
            Contents<V> contents = new Contents<>();
            contents.complete(entries);
            return new Snapshot<>(head, contents);
        }

        @Override
        public @Nullable Version positionAfter(@Nullable Version before) {
            return contents.entries() == null && !contents.isPending() ? null : head;
        }
    }

    /** Follows a snapshot and the changes during its load. */
    record Loaded<V>() implements MapItem<V> {

        /** The list of a snapshot takes this much for each entry, while it waits in the buffer. */
        private static final long BYTES_PER_ENTRY = 32;

        static <V> void publish(Broadcast<MapItem<V>> stream, int entries) {
            stream.append(new Loaded<>(), Broadcast.SIGNAL_BYTES + BYTES_PER_ENTRY * entries);
            stream.publish();
        }
    }

    /**
     * The changes of one commit, with the first non-empty headers among them.
     *
     * @param failures the errors of the changes that cannot be decoded
     * @param end the version of the last change
     */
    record Changes<V>(List<Changed<V>> changes, List<Throwable> failures, Map<String, String> headers, Version end)
            implements MapItem<V> {

        /** Decodes a commit, and passes each change that cannot be decoded to the callback. */
        static <V> Changes<V> decode(
                TopicFormat<V> format, List<Change> commit, BiConsumer<Change, UndecodableStateException> skipped) {
            List<Changed<V>> decoded = new ArrayList<>(commit.size());
            List<Throwable> failures = new ArrayList<>(0);
            Map<String, String> headers = Map.of();
            for (Change change : commit) {
                headers = headers.isEmpty() ? change.headers() : headers;
                try {
                    decoded.add(new Changed<>(
                            change.key(), ViewValue.of(format, change), change.previous(), change.cause()));
                } catch (UndecodableStateException e) {
                    skipped.accept(change, e);
                    failures.add(TopicFormat.at(change.version(), e));
                }
            }
            return new Changes<>(
                    decoded,
                    failures.isEmpty() ? List.of() : failures,
                    headers,
                    commit.get(commit.size() - 1).version());
        }

        /** Publishes this item, which holds the given commit. */
        void publish(Broadcast<MapItem<V>> stream, List<Change> commit) {
            long bytes = Broadcast.FAILURE_BYTES * failures.size();
            for (int i = 0; i < commit.size(); i++) {
                bytes += stream.bytesOf(commit.get(i));
            }
            stream.append(this, bytes);
            stream.publish();
        }

        @Override
        public Version positionAfter(@Nullable Version before) {
            return end;
        }
    }

    /** A gap. Unless a snapshot follows, the changes continue after {@code to}. */
    record Reset<V>(Version from, Version to, ResetCause cause, boolean precedesSnapshot) implements MapItem<V> {

        @Override
        public @Nullable Version positionAfter(@Nullable Version before) {
            return precedesSnapshot ? null : to;
        }
    }

    record State<V>(FeedState state) implements MapItem<V> {}

    /** The refusal of a map that is too large. No item follows. */
    record Refused<V>(Throwable reason) implements MapItem<V> {}
}
