package io.distsync.event;

import io.distsync.error.UndecodableStateException;
import io.distsync.event.internal.format.Deletion;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.Tail;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.event.internal.read.StreamCursor;
import io.distsync.internal.message.Text;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Loads an aggregate from the best source: a trusted snapshot, else all events, else a snapshot that decodes without loss. */
record AggregateLoader<S, E>(
        EventLog<E> log, Decider<S, ?, E> decider, SnapshotCheck check, InitialStates<S> initialStates) {

    /**
     * An aggregate and its source.
     *
     * @param replayedAfter the number after which the replay has started
     * @param origin the entries that the load has found, even if it has not used the snapshot
     */
    record Loaded<S>(Aggregate<S> aggregate, Tail tail, long replayedAfter, Origin origin) {

        boolean isInitial() {
            return aggregate.version() == origin.deletion().number();
        }

        boolean usedSnapshot() {
            return replayedAfter > origin.deletion().number();
        }
    }

    /** Starts again if a newer snapshot with its trim, or a deletion, has overtaken the load. */
    Loaded<S> load(String stream) {
        // Without snapshots, the origin matters only after a deletion, and the replay notices that.
        Origin origin = decider.snapshots() == null ? Origin.none(stream) : Origin.read(log.map(), stream);
        while (true) {
            try {
                Loaded<S> loaded = loadFrom(origin);
                if (loaded != null) {
                    return loaded;
                }
                origin = Origin.read(log.map(), stream);
            } catch (EventsGoneException | UndecodableStateException e) {
                Origin current = Origin.read(log.map(), stream);
                if (current.hasSameVersions(origin)) {
                    throw e;
                }
                origin = current;
            }
        }
    }

    private @Nullable Loaded<S> loadFrom(Origin origin) {
        SnapshotSettings<S> snapshots = decider.snapshots();
        if (snapshots == null) {
            return replayAll(origin);
        }
        SnapshotSettings.Reading<S> snapshot = snapshots.read(log.topic(), origin.snapshot());
        if (check.hasFailed() && snapshot instanceof SnapshotSettings.Trusted<S> outdated) {
            snapshot = new SnapshotSettings.Doubtful<>(outdated.aggregate());
        }
        if (snapshot instanceof SnapshotSettings.Trusted<S> trusted) {
            try {
                Loaded<S> loaded = replay(origin, trusted.aggregate());
                return loaded == null ? null : check.verify(log, snapshots.schema(), loaded, () -> replayAll(origin));
            } catch (EventsGoneException belongsToAnotherHistory) {
                return replayAll(origin);
            }
        }
        check.onReplayed(origin.stream());
        try {
            return replayAll(origin);
        } catch (EventsGoneException gone) {
            if (snapshot instanceof SnapshotSettings.Doubtful<S> onlyCopy) {
                return replay(origin, onlyCopy.aggregate());
            }
            throw snapshot instanceof SnapshotSettings.Unfit<S> unfit ? unreadable(origin.stream(), unfit, gone) : gone;
        }
    }

    private @Nullable Loaded<S> replayAll(Origin origin) {
        Deletion deletion = origin.deletion();
        return replay(origin, new Aggregate<>(initialStates.next(), deletion.number(), deletion.position()));
    }

    /** Returns {@code null} if the stream has a newer deletion, which may have erased only some of its events so far. */
    private @Nullable Loaded<S> replay(Origin origin, Aggregate<S> start) {
        StreamCursor cursor = new StreamCursor(log.map(), origin.stream(), start.version(), start.position());
        S state = start.state();
        do {
            List<StoredEvent> page = cursor.next(StoreCursor.MAX_PAGE_EVENTS);
            if (cursor.sawTombstone()
                    && !Deletion.read(log.map(), origin.stream()).equals(origin.deletion())) {
                return null;
            }
            for (RecordedEvent<E> event : log.decode(page)) {
                state = decider.evolve(state, event.data());
            }
        } while (!cursor.isAtEnd());
        initialStates.requireIntact();
        Aggregate<S> aggregate = new Aggregate<>(state, cursor.tail().number(), cursor.position());
        return new Loaded<>(aggregate, cursor.tail(), start.version(), origin);
    }

    private static UndecodableStateException unreadable(
            String stream, SnapshotSettings.Unfit<?> snapshot, EventsGoneException gone) {
        return new UndecodableStateException(
                "the snapshot of stream '" + Text.quote(stream) + "' is the only copy of its state, but "
                        + "does not fit the state's class: " + snapshot.problem()
                        + "; declare a renamed property with @JsonAlias, a removed one with @JsonIgnoreProperties,"
                        + " and a new one whose default is correct with @JsonInclude(NON_DEFAULT)",
                gone);
    }
}
