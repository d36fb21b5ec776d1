package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;

/**
 * Delivers the newest state to one listener whenever its version differs from the last delivered version ({@link
 * Delivery#LATEST}).
 */
final class LatestListener<T> extends ListenerTask {

    private final StateHub<T> hub;
    private final SyncListenerCallbacks<T> callbacks;

    // Written only by step().
    private Version lastDelivered;
    private long reportedFailures;

    LatestListener(
            StateHub<T> hub,
            StateHub.Latest<T> initial,
            SyncListenerCallbacks<T> callbacks,
            String topic,
            FirstLoad load,
            ServiceContext context) {
        super(topic, callbacks.name(), load, context);
        this.hub = hub;
        this.callbacks = callbacks;
        this.lastDelivered =
                initial.state().present() ? Version.ABSENT : initial.state().version();
        this.reportedFailures = initial.failures();
    }

    @Override
    boolean step() {
        boolean isLoaded = hub.isLoaded();
        StateHub.Latest<T> latest = hub.latest();
        Throwable failure = latest.failure();
        if (latest.failures() != reportedFailures) {
            reportedFailures = latest.failures();
            if (failure != null) {
                report(failure);
                return true;
            }
        }
        boolean changed = !latest.state().version().equals(lastDelivered);
        if (changed) {
            lastDelivered = latest.state().version();
            deliver(latest.headers(), () -> callbacks.onChange(latest.state().read()));
        }
        if (isLoaded && !isDone()) {
            markLoaded();
        }
        return changed;
    }

    @Override
    Delivery delivery() {
        return Delivery.LATEST;
    }

    @Override
    long lag() {
        StateHub.Latest<T> latest = hub.latest();
        return latest.state().version().equals(lastDelivered) && latest.failures() == reportedFailures ? 0 : 1;
    }

    @Override
    void onError(Throwable error) {
        callbacks.onError(error);
    }
}
