package io.distsync;

import io.distsync.version.Version;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tells a listener every change, from its own position in the stream. */
final class EveryListener<T> extends ListenerTask {

    private final ListenerHub<T> hub;
    private final SyncListenerCallbacks<T> callbacks;
    private final Broadcast.Cursor<Object> cursor;

    // The running thread's.
    private @Nullable Versioned<T> first;
    private Version told;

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
        this.first = start.state().present() ? start.state() : null;
        this.told = Version.ABSENT;
    }

    @Override
    @SuppressWarnings("unchecked") // all items of a ListenerHub<T> have the type argument T
    boolean step() {
        Versioned<T> initial = first;
        if (initial != null) {
            first = null;
            tell(initial, Map.of());
            return true;
        }
        if (!cursor.hasNext()) {
            return false;
        }
        Object item = cursor.next();
        if (item == null) {
            Versioned<T> current = hub.skipStates(cursor);
            reset(current.version(), current, ResetCause.OVERFLOW);
        } else if (item instanceof Versioned<?> versioned) {
            tell((Versioned<T>) versioned, Map.of());
        } else if (item instanceof ListenerHub.Traced<?> traced) {
            tell((Versioned<T>) traced.state(), traced.headers());
        } else if (item instanceof ListenerHub.Reset<?> reset) {
            reset(reset.to(), (Versioned<T>) reset.state(), ResetCause.HISTORY_GONE);
        } else {
            report(((ListenerHub.Failure) item).reason());
        }
        return true;
    }

    private void tell(Versioned<T> state, Map<String, String> headers) {
        told = state.version();
        deliver(headers, () -> callbacks.onChange(state));
    }

    private void reset(Version to, Versioned<T> current, ResetCause cause) {
        Version from = told;
        told = current.version();
        recordReset(from, to, cause);
        deliver(Map.of(), () -> callbacks.onReset(from, to, current));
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
