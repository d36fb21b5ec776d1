package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The immutable entries of a view or a consumer at one position. Each entry has its last value that could be decoded.
 *
 * @param state the entry that handles read. It lies outside the tree, and keeps the version of its removal
 * @param undecodable the entries whose newest value cannot be decoded
 * @param charge the sum of {@link Cell#charge} in the tree
 */
record Contents<T>(Cell<T> state, Tree<Cell<T>> entries, Tree<Failure> undecodable, long charge) {

    /** An exception is large, and a node with an outdated type fails on every entry. Further entries therefore share one. */
    private static final int MAX_ERRORS = Limits.MAX_MUTATIONS;

    /** A version of an entry that cannot be decoded. */
    record Failure(String key, Version version, Throwable error) implements Tree.Keyed {}

    /** Returns contents without entries, whose state is the given absent cell. */
    static <T> Contents<T> empty(Cell<T> state) {
        return new Contents<>(state, Tree.empty(), Tree.empty(), 0);
    }

    /** Returns an entry, or {@code null} if it is absent. */
    @Nullable
    Cell<T> get(String key) {
        return !key.equals(state.key()) ? entries.get(key) : state.present() ? state : null;
    }

    /** Returns a new list of the entries in the range, in key order. */
    List<Cell<T>> cells(Range range) {
        List<Cell<T>> cells = range.of(entries);
        if (state.present() && range.contains(state.key())) {
            cells.add(0, state);
        }
        return cells;
    }

    List<String> undecodableKeys() {
        return undecodable.list("").stream().map(Failure::key).toList();
    }

    List<Throwable> errors(Range range) {
        return range.of(undecodable).stream().map(Failure::error).distinct().toList();
    }

    /** Returns the state of a range, which is stale while it lacks a value. */
    FeedState stateOf(Range range, FeedState feed) {
        return feed == FeedState.CURRENT && range.intersects(undecodable) ? FeedState.STALE : feed;
    }

    /** Applies a write or a removal. */
    Contents<T> with(Cell<T> cell) {
        return with(cell, undecodable.without(cell.key()));
    }

    private Contents<T> with(Cell<T> cell, Tree<Failure> failures) {
        if (cell.key().equals(state.key())) {
            return new Contents<>(cell, entries, failures, charge);
        }
        Tree.Edit<Cell<T>> edit = new Tree.Edit<>(cell.key(), cell.present() ? cell : null);
        Tree<Cell<T>> next = edit.applyTo(entries);
        Cell<T> replaced = edit.replaced();
        long growth = cell.present() ? cell.charge() : 0;
        if (replaced != null) {
            cell.shareKeyOf(replaced);
            growth -= replaced.charge();
        }
        return new Contents<>(state, next, failures, charge + growth);
    }

    Contents<T> with(Failure failure) {
        Throwable error = undecodable.size() < MAX_ERRORS
                ? failure.error()
                : undecodable.list("", "", 1).get(0).error();
        return withUndecodable(undecodable.with(new Failure(failure.key(), failure.version(), error)));
    }

    Contents<T> withUndecodable(Tree<Failure> failures) {
        return failures == undecodable ? this : new Contents<>(state, entries, failures, charge);
    }

    Contents<T> withoutEntries() {
        return entries.isEmpty() ? this : new Contents<>(state, Tree.empty(), undecodable, 0);
    }

    /** Adds the earlier values of entries that exist, but whose values are unknown. */
    Contents<T> keeping(Contents<T> earlier, Collection<String> unknownKeys) {
        Contents<T> result = this;
        for (String key : unknownKeys) {
            Cell<T> last = earlier.get(key);
            result = last == null || get(key) != null ? result : result.with(last, undecodable);
        }
        return result;
    }

    /** Keeps only the keys and versions. See {@link Tree#map} for the argument. */
    Contents<T> stripped(IdentityHashMap<Object, Object> results) {
        return new Contents<>(state, entries.map(Cell::stripped, results), undecodable, 0);
    }

    /** Returns the changes that lead from earlier contents to these at the given position, ordered by version. */
    List<Delta<T>> since(Contents<T> earlier, Range range, Version position, TopicFormat<T> format) {
        List<Delta<T>> changes = new ArrayList<>();
        for (Cell<T> cell : cells(range)) {
            Cell<T> last = earlier.get(cell.key());
            if (last == null || !last.version().equals(cell.version())) {
                Version previous = last == null ? Version.ABSENT : last.version();
                changes.add(new Delta<>(cell, previous, Change.Cause.WRITE, last));
            }
        }
        Version inferred =
                new Version(position.epoch(), position.revision(), 0); // No change has a version without a link.
        for (Cell<T> last : earlier.cells(range)) {
            if (get(last.key()) == null) {
                changes.add(new Delta<>(
                        Cell.absent(format, last.key(), inferred), last.version(), Change.Cause.DELETE, last));
            }
        }
        changes.sort(Comparator.comparing(Delta::version));
        return changes;
    }
}
