package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.MapListener;
import io.distsync.SyncTracing;
import io.distsync.backend.Scope;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Delivers the events of a map to one {@link MapListener}. */
final class MapListenerTask<V> extends ListenerTask {

    private final MapListener<V> listener;
    private final Broadcast.Cursor<MapItem<V>> cursor;
    private final OverflowHandler<V> overflowHandler;
    private final ArrayDeque<MapItem<V>> pending; // delivered before the next item of the stream
    private final @Nullable DeliveredEntries<V> delivered; // only for a listener without onSnapshot
    private boolean mustReportReset;
    private Version lastDelivered;

    /** Recovers a listener whose cursor has overflowed. */
    interface OverflowHandler<V> {

        /** Moves the cursor to the end of the stream and returns the items that replace the missed items. */
        List<MapItem<V>> recover(Broadcast.Cursor<MapItem<V>> cursor, Version lastDelivered);
    }

    /** @param pending the items to deliver before the stream */
    MapListenerTask(
            TopicFormat<V> format,
            Scope scope,
            MapListener<V> listener,
            List<MapItem<V>> pending,
            Broadcast.Cursor<MapItem<V>> cursor,
            Version after,
            OverflowHandler<V> overflowHandler,
            ServiceContext context) {
        super(
                format.givenName(),
                listener instanceof MethodListener<V> method
                        ? method.name()
                        : listener.getClass().getName(),
                context);
        this.listener = listener;
        this.pending = new ArrayDeque<>(pending);
        this.cursor = cursor;
        this.lastDelivered = after;
        this.overflowHandler = overflowHandler;
        boolean hasSnapshots = !(scope instanceof Scope.Log);
        this.delivered = hasSnapshots && !overrides(listener, "onSnapshot", List.class, Version.class)
                ? new DeliveredEntries<>(format)
                : null;
        this.mustReportReset = !hasSnapshots && !overrides(listener, "onReset", Version.class, Version.class);
    }

    private static boolean overrides(MapListener<?> listener, String method, Class<?>... parameters) {
        if (listener instanceof MethodListener) {
            return false;
        }
        try {
            Class<?> type = listener.getClass();
            return !type.isSynthetic() && type.getMethod(method, parameters).getDeclaringClass() != MapListener.class;
        } catch (NoSuchMethodException | LinkageError hiddenFromReflection) {
            return true;
        }
    }

    @Override
    boolean step() {
        MapItem<V> item = pending.poll();
        if (item == null) {
            if (!cursor.hasNext()) {
                return false;
            }
            item = cursor.next();
        }
        if (item == null) {
            pending.addAll(overflowHandler.recover(cursor, lastDelivered));
        } else {
            deliverItem(item);
        }
        return true;
    }

    private void deliverItem(MapItem<V> item) {
        if (item instanceof MapItem.Changes<V> changes) {
            List<MapItem.Changed<V>> list = changes.changes();
            lastDelivered = list.get(list.size() - 1).value().version();
            deliverChanges(delivered == null ? list : delivered.newAmong(list), changes.headers());
        } else if (item instanceof MapItem.Snapshot<V> snapshot) {
            lastDelivered = snapshot.head();
            deliverSnapshot(snapshot);
        } else if (item instanceof MapItem.Reset<V> reset) {
            recordReset(reset.from(), reset.to(), reset.cause());
            if (mustReportReset) {
                mustReportReset = false;
                reportMissedChanges(reset.from(), reset.to(), reset.cause());
            }
            deliverSignal(() -> listener.onReset(reset.from(), reset.to()));
        } else if (item instanceof MapItem.State<V> state) {
            deliverSignal(() -> listener.onState(state.state()));
        } else if (item instanceof MapItem.Failed<V> failed) {
            failed.reasons().forEach(this::report);
        }
    }

    private void deliverSignal(SyncTracing.Call call) {
        if (!(listener instanceof MethodListener)) {
            deliver(Map.of(), call);
        }
    }

    private void deliverSnapshot(MapItem.Snapshot<V> snapshot) {
        if (delivered == null) {
            deliver(
                    Map.of(),
                    () -> listener.onSnapshot(read(snapshot.entries(), MapItem.Stored::read), snapshot.head()));
        } else {
            deliverChanges(delivered.changesTo(snapshot), Map.of());
        }
    }

    private void deliverChanges(List<MapItem.Changed<V>> changes, Map<String, String> headers) {
        if (!(listener instanceof MethodListener<V> method)) {
            deliverTogether(changes, headers);
            return;
        }
        List<MapItem.Changed<V>> selected = changes.stream()
                .filter(change -> change.key().startsWith(method.prefix()))
                .toList();
        if (method.takesCommits()) {
            deliverTogether(selected, headers);
        } else {
            selected.forEach(change -> deliverTogether(List.of(change), headers));
        }
    }

    private void deliverTogether(List<MapItem.Changed<V>> changes, Map<String, String> headers) {
        if (!changes.isEmpty()) {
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
        return Delivery.EVERY;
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
