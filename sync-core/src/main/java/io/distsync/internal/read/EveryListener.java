package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;
import java.util.Map;

/**
 * Delivers the current state and then every change to one listener ({@link Delivery#EVERY}).
 *
 * <p>This task resets the listener in two cases: neither the buffer nor the log has its next change, or the replica itself was reset. It then
 * calls {@link SyncListenerCallbacks#onReset}, which by default calls {@code onChange} with the current state. A reset
 * is the only way in which one registration receives the same version twice. Each reset is logged at {@code DEBUG}.
 */
final class EveryListener<T> extends ListenerTask {

    private final StateHub<T> hub;
    private final SyncListenerCallbacks<T> callbacks;
    private final ListenerCursor<Object> cursor;
    private Version lastDelivered = Version.ABSENT; // accessed only by step()

    EveryListener(
            StateHub<T> hub,
            ListenerCursor<Object> cursor,
            SyncListenerCallbacks<T> callbacks,
            String topic,
            FirstLoad load,
            ServiceContext context) {
        super(topic, callbacks.name(), load, context);
        this.hub = hub;
        this.callbacks = callbacks;
        this.cursor = cursor;
    }

    @Override
    @SuppressWarnings("unchecked") // all items of a StateHub<T> have the type argument T
    boolean step() {
        boolean isLoaded = hub.isLoaded();
        Object item = cursor.poll(this);
        if (item instanceof ViewValue<?> value) {
            deliverState((ViewValue<T>) value, Map.of());
        } else if (item instanceof StateHub.Traced<?> traced) {
            deliverState((ViewValue<T>) traced.state(), traced.headers());
        } else if (item instanceof StateHub.Reset<?> reset) {
            reset((StateHub.Reset<T>) reset);
        } else if (item instanceof StateHub.Failure failure) {
            report(failure.reason());
        }
        if (isLoaded && !isDone()) {
            markLoaded();
        }
        return item != null;
    }

    private void deliverState(ViewValue<T> state, Map<String, String> headers) {
        lastDelivered = state.version();
        deliver(headers, () -> callbacks.onChange(state.read()));
    }

    private void reset(StateHub.Reset<T> reset) {
        Version from = lastDelivered;
        ViewValue<T> current = reset.state();
        Version to = reset.cause() == ResetCause.OVERFLOW ? current.version() : reset.position();
        lastDelivered = current.version();
        recordReset(from, to, reset.cause());
        if (reset.cause() == ResetCause.LATE_START) {
            reportMissedChanges(from, to, reset.cause());
        }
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
