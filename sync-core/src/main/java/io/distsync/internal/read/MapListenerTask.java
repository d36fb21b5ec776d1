package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncTracing;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.error.SkippedChangesException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ListenerActivity;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Delivers the events of a map to one {@link MapListener}. */
final class MapListenerTask<V> extends ListenerTask {

    private final MapListener<V> listener;
    private final ListenerCursor<MapItem<V>> cursor;
    private final @Nullable DeliveredEntries<V> delivered; // only for a listener without onSnapshot
    private final @Nullable ChangeCalls<V> calls; // only for a method, or a listener with previous values

    /** Only for a resumed listener of all entries that does not handle resets, and only until its first reset. */
    private @Nullable EarlierEntries earlier;

    private volatile boolean mayKeepRemovedEntries;
    private MapItem.@Nullable Snapshot<V> awaited;
    private @Nullable CatchUp catchUp; // from the first contents until the listener counts as loaded
    private boolean skipsChanges;
    private boolean mustReportReset;
    private FeedState state = FeedState.RESYNCING;

    /** @param after the position from which the subscription resumes, or {@link Version#ABSENT} */
    MapListenerTask(
            TopicFormat<V> format,
            Scope scope,
            Version after,
            MapListener<V> listener,
            ListenerCursor<MapItem<V>> cursor,
            FirstLoad load,
            ServiceContext context) {
        super(
                format.givenName(),
                listener instanceof MethodListener<V> method
                        ? method.name()
                        : listener.getClass().getName(),
                load,
                context);
        this.listener = listener;
        this.cursor = cursor;
        this.calls =
                listener instanceof MapListener.WithPrevious<V> single ? new ChangeCalls<>(format, this, single) : null;
        MapListenerForm form = MapListenerForm.of(listener);
        boolean hasSnapshots = !(scope instanceof Scope.Log);
        this.delivered = hasSnapshots && !form.takesSnapshots() ? new DeliveredEntries<>(format) : null;
        this.mustReportReset = !form.takesResets() && !(hasSnapshots && form.takesSnapshots());
        if (delivered != null && !after.isAbsent()) {
            if (scope instanceof Scope.Keys keys) {
                delivered.assume(keys.keys());
            } else if (!form.takesResets()) {
                earlier = new EarlierEntries();
            }
        }
        ListenerActivity.add(format, context, this);
    }

    /** Returns the entries whose keys the caller must provide, if there are any. Valid before the first item. */
    @Nullable
    EarlierEntries earlierEntries() {
        return earlier;
    }

    /** Returns whether the listener has missed removals that no callback could name. */
    boolean mayKeepRemovedEntries() {
        return mayKeepRemovedEntries;
    }

    @Override
    boolean step() {
        if (calls != null) {
            calls.takeOverIfDue();
        }
        MapItem<V> item = awaited == null ? cursor.poll(this) : awaited;
        boolean flushed = calls != null && !(item instanceof MapItem.Changes) && calls.flush();
        if (item instanceof MapItem.Changes<V> commit) {
            if (!skipsChanges) {
                deliverCommit(commit);
            }
        } else if (item instanceof MapItem.Snapshot<V> snapshot) {
            awaited = snapshot.contents().isPending() ? snapshot : null;
            if (awaited != null) {
                return flushed;
            }
            deliverSnapshot(snapshot.contents().entries(), snapshot.head());
        } else if (item instanceof MapItem.Reset<V> reset) {
            deliverReset(reset);
        } else if (item instanceof MapItem.State<V> next && next.state() != state) {
            state = next.state();
            deliverSignal(() -> listener.onState(next.state()));
        } else if (item instanceof MapItem.Loaded) {
            catchUp = isDone() || catchUp != null ? catchUp : new CatchUp();
        } else if (item instanceof MapItem.Refused<V> refused) {
            report(refused.reason());
        }
        if (catchUp != null && (item != null || cursor.lag() == 0) && catchUp.isOverAt(cursor.lag())) {
            catchUp = null;
            markLoaded();
        }
        return item != null || flushed;
    }

    private void deliverCommit(MapItem.Changes<V> commit) {
        commit.failures().forEach(this::report);
        if (delivered != null) {
            delivered.apply(commit.changes());
            if (earlier != null) {
                earlier.onDelivered(commit.changes(), delivered);
            }
        }
        if (calls == null) {
            deliverTogether(commit.changes(), commit.headers());
        } else {
            calls.onCommit(commit);
        }
    }

    private void deliverReset(MapItem.Reset<V> reset) {
        recordReset(reset.from(), reset.to(), reset.cause());
        if (calls != null && calls.demand().laterOnly()) {
            reportMissedChanges(
                    reset.from(),
                    reset.to(),
                    reset.cause().description(),
                    reset.cause() == ResetCause.LATE_START
                            ? "It asks for later changes only, and receives none of these"
                            : "It receives those whose entries are still stored");
        } else if (reset.cause() == ResetCause.LATE_START || (mustReportReset && delivered == null)) {
            mustReportReset &= delivered != null;
            reportMissedChanges(reset.from(), reset.to(), reset.cause());
        } else if (mustReportReset && reset.cause() == ResetCause.OVERFLOW) {
            mustReportReset = false;
            reportMissedChanges(
                    reset.from(),
                    reset.to(),
                    reset.cause().description(),
                    "It receives the last value of each changed entry");
        }
        if (earlier != null && delivered != null && !earlier.areAmong(delivered, reset.from())) {
            mayKeepRemovedEntries = true;
            reportMissedChanges(reset.from(), reset.to(), reset.cause());
            report(new SkippedChangesException(reset.from(), reset.to()));
        }
        earlier = null;
        deliverSignal(() -> listener.onReset(reset.from(), reset.to()));
    }

    private void deliverSignal(SyncTracing.Call call) {
        if (!(listener instanceof MethodListener)) {
            deliver(Map.of(), call);
        }
    }

    /** @param entries {@code null} if a reset has ended the load; its changes then have no entries to apply to */
    private void deliverSnapshot(MapItem.@Nullable Entries<V> entries, Version head) {
        skipsChanges = entries == null;
        if (entries == null) {
            cursor.losePosition();
            if (calls != null) {
                calls.onSnapshotAbandoned(head);
            }
            return;
        }
        cursor.expect(entries.end());
        entries.errors().forEach(this::report);
        if (delivered == null) {
            deliver(Map.of(), () -> listener.onSnapshot(inKeyOrder(entries), head));
            return;
        }
        List<MapItem.Changed<V>> changes = delivered.changesTo(entries, head);
        long removals = changes.stream()
                .filter(change -> change.cause() == Change.Cause.DELETE)
                .filter(change -> calls == null || calls.demand().selects(change.key()))
                .count();
        if (removals > 0) {
            reportInferredRemovals(removals);
        }
        if (calls == null) {
            deliverTogether(changes, Map.of());
        } else {
            calls.onSnapshot(changes, head);
        }
    }

    private List<MapEntry<V>> inKeyOrder(MapItem.Entries<V> entries) {
        List<MapEntry<V>> list = read(entries.stored(), MapItem.Stored::read);
        list.sort(Comparator.comparing(MapEntry::key));
        return list;
    }

    private void deliverTogether(List<MapItem.Changed<V>> changes, Map<String, String> headers) {
        if (!changes.isEmpty() && !isClosed()) {
            deliver(headers, () -> listener.onChanges(read(changes, MapItem.Changed::read)));
        }
    }

    /** Listeners share the items, so each receives a list that it may modify. */
    private static <I, R> List<R> read(List<I> items, Function<I, R> reader) {
        List<R> list = new ArrayList<>(items.size());
        items.forEach(item -> list.add(reader.apply(item)));
        return list;
    }

    @Override
    Delivery delivery() {
        return calls != null && calls.demand().calls() == MethodListener.Calls.LATEST_STATE
                ? Delivery.LATEST
                : Delivery.EVERY;
    }

    @Override
    long lag() {
        return cursor.lag();
    }

    @Override
    void onError(Throwable error) {
        listener.onError(error);
    }
}
