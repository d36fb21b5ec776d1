package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Delivers the events of a map to one {@link MapListener}. */
final class MapListenerTask<V> extends ListenerTask {

    private final MapListener<V> listener;
    private final Broadcast.Cursor<MapItem<V>> cursor;
    private final OverflowHandler<V> overflowHandler;
    private final ArrayDeque<MapItem<V>> pending; // delivered before the next item of the stream
    private Version lastDelivered;

    /** Recovers a listener whose cursor has overflowed. */
    interface OverflowHandler<V> {

        /** Moves the cursor to the end of the stream and returns the items that replace the missed items. */
        List<MapItem<V>> recover(Broadcast.Cursor<MapItem<V>> cursor, Version lastDelivered);
    }

    /** @param pending the items to deliver before the stream */
    MapListenerTask(
            String topic,
            MapListener<V> listener,
            List<MapItem<V>> pending,
            Broadcast.Cursor<MapItem<V>> cursor,
            Version after,
            OverflowHandler<V> overflowHandler,
            ServiceContext context) {
        super(topic, listener.getClass().getName(), context);
        this.listener = listener;
        this.pending = new ArrayDeque<>(pending);
        this.cursor = cursor;
        this.lastDelivered = after;
        this.overflowHandler = overflowHandler;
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
            List<MapChange<V>> list = changes.changes();
            lastDelivered = list.get(list.size() - 1).versioned().version();
            deliver(changes.headers(), () -> listener.onChanges(list));
        } else if (item instanceof MapItem.Snapshot<V> snapshot) {
            lastDelivered = snapshot.head();
            // Listeners share the snapshot, so each receives a copy that it may modify.
            deliver(Map.of(), () -> listener.onSnapshot(new ArrayList<>(snapshot.entries()), snapshot.head()));
        } else if (item instanceof MapItem.Reset<V> reset) {
            recordReset(reset.from(), reset.to(), reset.cause());
            deliver(Map.of(), () -> listener.onReset(reset.from(), reset.to()));
        } else if (item instanceof MapItem.State<V> state) {
            deliver(Map.of(), () -> listener.onState(state.state()));
        } else if (item instanceof MapItem.Failed<V> failed) {
            failed.reasons().forEach(this::report);
        }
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
