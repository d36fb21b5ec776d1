package io.distsync.internal.read;

import io.distsync.MapEntry;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One event on the way of a consumer through its topic. */
sealed interface Step<T> {

    /**
     * The changes of a commit, with the first non-empty headers among them.
     *
     * @param failures the changes that cannot be decoded
     * @param result the contents of the view after the commit, which spare a consumer the work of applying it. The reference is weak, so
     *     that a backlog holds no old trees
     */
    record Commit<T>(
            List<Delta<T>> changes,
            List<Contents.Failure> failures,
            Map<String, String> headers,
            Version end,
            @Nullable WeakReference<Contents<T>> result)
            implements Step<T> {

        Commit<T> leadingTo(Contents<T> contents) {
            return new Commit<>(changes, failures, headers, end, new WeakReference<>(contents));
        }

        Commit<T> withChanges(List<Delta<T>> others) {
            return new Commit<>(others, failures, headers, end, result);
        }

        Commit<T> within(Range range) {
            return new Commit<>(range.of(changes), range.of(failures), headers, end, result);
        }

        /**
         * Returns this commit with the selected cells {@linkplain Cell#packed packed}.
         *
         * @param sources the changes from which it was decoded
         */
        Commit<T> packing(Predicate<Cell<T>> selection, List<Change> sources, TopicFormat<T> format) {
            List<Delta<T>> packed = null;
            int source = 0;
            for (int i = 0; i < changes.size(); i++) {
                Delta<T> change = changes.get(i);
                if (selection.test(change.cell())) {
                    while (!sources.get(source).version().equals(change.version())) {
                        source++;
                    }
                    Cell<T> cell =
                            change.cell().packed(format, sources.get(source).payload());
                    packed = packed == null ? new ArrayList<>(changes) : packed;
                    packed.set(i, new Delta<>(cell, change.previous(), change.cause(), null));
                }
            }
            return packed == null ? this : withChanges(packed);
        }

        /** Returns the cell that this commit has written with the version, if any. */
        @Nullable
        Cell<T> cellAt(Version version) {
            for (int i = 0; i < changes.size(); i++) {
                if (changes.get(i).version().equals(version)) {
                    return changes.get(i).cell();
                }
            }
            return null;
        }

        boolean isEmpty() {
            return changes.isEmpty() && failures.isEmpty();
        }

        Contents<T> applyTo(Contents<T> before, RetainedPart keep) {
            Contents<T> contents = before;
            for (int i = 0; i < changes.size(); i++) {
                Cell<T> cell = changes.get(i).cell();
                contents = switch (keep) {
                    case VALUES -> contents.with(cell);
                    case VERSIONS -> contents.with(cell.stripped());
                    case NOTHING ->
                        contents.withUndecodable(contents.undecodable().without(cell.key()));
                };
            }
            for (int i = 0; i < failures.size(); i++) {
                contents = isReplaced(failures.get(i)) ? contents : contents.with(failures.get(i));
            }
            return contents;
        }

        private boolean isReplaced(Contents.Failure failure) {
            return changes.stream()
                    .anyMatch(change -> change.key().equals(failure.key())
                            && change.version().isNewerThan(failure.version()));
        }
    }

    /**
     * The contents at a position. The commits after that position follow.
     *
     * @param unknownKeys the keys of entries that exist although the contents may lack them
     * @param pages the entries as a load has read them, which can be newer than the position
     * @param end the position at which that load was complete
     */
    record Snapshot<T>(
            Contents<T> contents,
            Version position,
            Collection<String> unknownKeys,
            @Nullable List<Paged<T>> pages,
            Version end)
            implements Step<T> {}

    /** An entry of a page. */
    record Paged<T>(Cell<T> cell, @Nullable String leaseId) {

        MapEntry<T> readIsolated() {
            return new MapEntry<>(cell.key(), cell.readIsolated(), leaseId);
        }
    }

    /** A snapshot that is still loading. The result is empty if a reset ends the load. Consumers never see this step. */
    record Loading<T>(CompletableFuture<Optional<Snapshot<T>>> snapshot) implements Step<T> {}

    /** The move of a consumer from the contents that it had to those of a snapshot. */
    record Jump<T>(
            Contents<T> from,
            Contents<T> to,
            Version position,
            @Nullable List<Paged<T>> pages) implements Step<T> {}

    /** Missed changes. A jump follows, unless the subscription has no snapshots. */
    record Gap<T>(Version from, Version to, ResetCause cause) implements Step<T> {}

    record State<T>(FeedState state) implements Step<T> {}

    /** The refusal of a view that is too large. No step follows. */
    record Refused<T>(Throwable reason) implements Step<T> {}
}
