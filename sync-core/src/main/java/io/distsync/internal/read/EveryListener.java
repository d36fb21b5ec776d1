package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the current state and then every change to one listener ({@link Delivery#EVERY}).
 *
 * <p>This task resets the listener in two cases: its cursor has overflowed, or the replica itself was reset. It then
 * calls {@link SyncListenerCallbacks#onReset}, which by default calls {@code onChange} with the current state. A reset
 * is the only way in which one registration receives the same version twice. Each reset is logged at {@code DEBUG}.
 */
final class EveryListener<T> extends ListenerTask {

    private final ListenerHub<T> hub;
    private final SyncListenerCallbacks<T> callbacks;
    private final Broadcast.Cursor<Object> cursor;

    // Accessed only by step().
    private @Nullable ViewValue<T> initialState;
    private Version lastDelivered;

    EveryListener(
            ListenerHub<T> hub,
            ListenerHub.Start<T> start,
            SyncListenerCallbacks<T> callbacks,
            String topic,
            String name,
            ServiceContext context) {
        super(topic, name, context);
        this.hub = hub;
        this.callbacks = callbacks;
        this.cursor = start.cursor();
        this.initialState = start.state().present() ? start.state() : null;
        this.lastDelivered = Version.ABSENT;
    }

    @Override
    @SuppressWarnings("unchecked") // all items of a ListenerHub<T> have the type argument T
    boolean step() {
        ViewValue<T> initial = initialState;
        if (initial != null) {
            initialState = null;
            deliverState(initial, Map.of());
            return true;
        }
        if (!cursor.hasNext()) {
            return false;
        }
        Object item = cursor.next();
        if (item == null) {
            ViewValue<T> current = hub.skipStates(cursor);
            reset(current.version(), current, ResetCause.OVERFLOW);
        } else if (item instanceof ViewValue<?> value) {
            deliverState((ViewValue<T>) value, Map.of());
        } else if (item instanceof ListenerHub.Traced<?> traced) {
            deliverState((ViewValue<T>) traced.state(), traced.headers());
        } else if (item instanceof ListenerHub.Reset<?> reset) {
            reset(reset.to(), (ViewValue<T>) reset.state(), ResetCause.HISTORY_GONE);
        } else {
            report(((ListenerHub.Failure) item).reason());
        }
        return true;
    }

    private void deliverState(ViewValue<T> state, Map<String, String> headers) {
        lastDelivered = state.version();
        deliver(headers, () -> callbacks.onChange(state.read()));
    }

    private void reset(Version to, ViewValue<T> current, ResetCause cause) {
        Version from = lastDelivered;
        lastDelivered = current.version();
        recordReset(from, to, cause);
        deliver(Map.of(), () -> callbacks.onReset(from, to, current.read()));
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
        callbacks.onError(error);
    }
}
