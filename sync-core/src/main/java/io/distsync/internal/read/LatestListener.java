package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Version;

/**
 * Delivers the newest state to one listener whenever its version differs from the last delivered version ({@link
 * Delivery#LATEST}).
 */
final class LatestListener<T> extends ListenerTask {

    private final ListenerHub<T> hub;
    private final SyncListenerCallbacks<T> callbacks;

    // Written only by step().
    private Version lastDelivered;
    private long reportedFailures;

    LatestListener(
            ListenerHub<T> hub,
            ListenerHub.Latest<T> initial,
            SyncListenerCallbacks<T> callbacks,
            String topic,
            String name,
            ServiceContext context) {
        super(topic, name, context);
        this.hub = hub;
        this.callbacks = callbacks;
        this.lastDelivered =
                initial.state().present() ? Version.ABSENT : initial.state().version();
        this.reportedFailures = initial.failures();
    }

    @Override
    boolean step() {
        ListenerHub.Latest<T> latest = hub.latest();
        Throwable failure = latest.failure();
        if (latest.failures() != reportedFailures) {
            reportedFailures = latest.failures();
            if (failure != null) {
                report(failure);
                return true;
            }
        }
        if (latest.state().version().equals(lastDelivered)) {
            return false;
        }
        lastDelivered = latest.state().version();
        deliver(latest.headers(), () -> callbacks.onChange(latest.state().read()));
        return true;
    }

    @Override
    Delivery delivery() {
        return Delivery.LATEST;
    }

    @Override
    long lag() {
        ListenerHub.Latest<T> latest = hub.latest();
        return latest.state().version().equals(lastDelivered) && latest.failures() == reportedFailures ? 0 : 1;
    }

    @Override
    void onError(Throwable error) {
        callbacks.onError(error);
    }
}
