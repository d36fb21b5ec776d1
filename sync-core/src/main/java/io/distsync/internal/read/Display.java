package io.distsync.internal.read;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The published contents and own writes of a view, which its handles read. No read takes a lock. */
@SuppressWarnings("ReferenceEquality") // Each publication has a frame of its own.
final class Display<T> {

    /*
     * Threads. The lock of the ViewGroup guards the writes.
     *
     * Index. A hash table spares a replica the search of the tree. It changes only after the frame that it describes has ceased to be
     * visible. A reader that finds that frame still visible after its lookup has therefore read the right cell, and any other uses the tree.
     */

    /** One consistent picture. It stands for the earlier one until its switch is on. */
    record Frame<T>(
            Cell<T> state,
            Contents<T> contents,
            Tree<OwnWrites.OwnWrite<T>> ownWrites,
            Version position,
            @Nullable Pending<T> pending) {

        /** Returns the present entries, and cells for the {@link #keysWithoutValue}. The tree shares most of its nodes. */
        Tree<Cell<T>> cells() {
            Tree<Cell<T>> cells =
                    contents.state().present() ? contents.entries().with(contents.state()) : contents.entries();
            for (OwnWrites.OwnWrite<T> ownWrite : ownWrites.list("")) {
                cells = ownWrite.cell().present() ? cells.with(ownWrite.cell()) : cells.without(ownWrite.key());
            }
            for (String key : keysWithoutValue()) {
                cells = cells.with(Cell.withoutValue(key, Version.ABSENT));
            }
            return cells;
        }

        /** Returns the keys of the entries that exist, but never had a value that this view could decode. */
        List<String> keysWithoutValue() {
            return contents.undecodableKeys().stream().filter(this::lacksValue).toList();
        }

        boolean lacksValue(String key) {
            return contents.undecodable().get(key) != null && contents.get(key) == null && ownWrites.get(key) == null;
        }

        /** Fails for one of the {@link #keysWithoutValue}, which must not pass for absent. */
        void requireValue(String key) {
            if (lacksValue(key)) {
                requireNewest(key);
            }
        }

        /** Fails if the newest value of the entry cannot be decoded, even if an older one is known. */
        void requireNewest(String key) {
            Contents.Failure failure = contents.undecodable().get(key);
            if (failure != null) {
                throw new UndecodableStateException(
                        (key.isEmpty() ? "the state" : "the entry '" + Text.printable(key) + "'")
                                + " has no value that this node can decode: "
                                + failure.error().getMessage(),
                        failure.error());
            }
        }

        boolean contains(String key) {
            OwnWrites.OwnWrite<T> ownWrite = ownWrites.get(key);
            return ownWrite != null ? ownWrite.cell().present() : contents.get(key) != null || lacksValue(key);
        }

        int size() {
            int size = contents.entries().size()
                    + (contents.state().present() ? 1 : 0)
                    + keysWithoutValue().size();
            for (OwnWrites.OwnWrite<T> ownWrite : ownWrites.list("")) {
                size += (ownWrite.cell().present() ? 1 : 0) - (contents.get(ownWrite.key()) == null ? 0 : 1);
            }
            return size;
        }
    }

    record Pending<T>(AtomicBoolean isOn, Frame<T> earlier) {}

    private volatile Frame<T> frame;

    /** Spares a handle two loads. It is {@code null} if the state must change together with another view or with a replica. */
    private volatile @Nullable Cell<T> shownState;

    private volatile @Nullable ConcurrentHashMap<String, Cell<T>> index;
    private volatile @Nullable Frame<T> indexed;

    /** The changes that the index lacks, or {@code null} if it must be built again. */
    private @Nullable List<Cell<T>> unindexed;

    Display(Contents<T> contents) {
        this.frame = new Frame<>(contents.state(), contents, Tree.empty(), Version.ABSENT, null);
    }

    Frame<T> frame() {
        Frame<T> newest = frame;
        Pending<T> pending = newest.pending();
        return pending == null || pending.isOn().get() ? newest : pending.earlier();
    }

    Cell<T> state() {
        Cell<T> state = shownState;
        return state != null ? state : frame().state();
    }

    /** Returns the state for a reader. See {@link Frame#requireValue}. */
    Cell<T> knownState() {
        Cell<T> state = state();
        if (state.present()) {
            return state;
        }
        Frame<T> visible = frame();
        visible.requireValue(state.key());
        return visible.state();
    }

    /** Returns an entry, or {@code null} if it is absent. See {@link Frame#requireValue}. */
    @Nullable
    Cell<T> get(String key) {
        Frame<T> described = indexed;
        ConcurrentHashMap<String, Cell<T>> table = index;
        Cell<T> found = table == null ? null : table.get(key);
        boolean isFinal = found != null
                && described != null
                && described == frame
                && described.ownWrites().isEmpty();
        return isFinal ? found : find(key, described, found);
    }

    private @Nullable Cell<T> find(String key, @Nullable Frame<T> described, @Nullable Cell<T> found) {
        Frame<T> visible = frame();
        OwnWrites.OwnWrite<T> ownWrite = visible.ownWrites().get(key);
        if (ownWrite != null) {
            return ownWrite.cell().present() ? ownWrite.cell() : null;
        }
        visible.requireValue(key);
        return described == visible && (found != null || !key.isEmpty())
                ? found
                : visible.contents().get(key);
    }

    /** @param isOn the switch that shows the frames of several views together, or {@code null} to show this one at once */
    void show(
            Contents<T> contents,
            Tree<OwnWrites.OwnWrite<T>> ownWrites,
            Version position,
            @Nullable AtomicBoolean isOn) {
        Cell<T> state = contents.state();
        OwnWrites.OwnWrite<T> ownWrite = ownWrites.isEmpty() ? null : ownWrites.get(state.key());
        // A write that has found no entry does not know the version of the removal.
        if (ownWrite != null && (state.present() || !ownWrite.cell().version().isAbsent())) {
            state = ownWrite.cell();
        }
        shownState = isOn == null && index == null ? state : null; // first, because a write trusts the frame
        frame = new Frame<>(state, contents, ownWrites, position, isOn == null ? null : new Pending<>(isOn, frame));
    }

    void enableIndex() {
        if (index == null) {
            shownState = null;
            index = new ConcurrentHashMap<>();
            updateIndex();
        }
    }

    void onChanges(List<Delta<T>> changes) {
        for (int i = 0; unindexed != null && i < changes.size(); i++) {
            if (!changes.get(i).key().isEmpty()) {
                unindexed.add(changes.get(i).cell());
            }
        }
    }

    void onReplaced() {
        unindexed = null;
    }

    /** Makes the index follow the frame, which must be visible. */
    void updateIndex() {
        Map<String, Cell<T>> table = index;
        if (table == null) {
            return;
        }
        Tree<Cell<T>> entries = frame.contents().entries();
        if (unindexed == null) {
            ConcurrentHashMap<String, Cell<T>> built = new ConcurrentHashMap<>(entries.size());
            entries.list("").forEach(cell -> built.put(cell.key(), cell));
            index = built;
            unindexed = new ArrayList<>();
        }
        for (Cell<T> cell : unindexed) {
            var unused = cell.present() ? table.put(cell.key(), cell) : table.remove(cell.key());
        }
        unindexed.clear();
        indexed = frame;
    }
}
