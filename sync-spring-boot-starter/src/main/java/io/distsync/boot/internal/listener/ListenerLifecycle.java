package io.distsync.boot.internal.listener;

import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.internal.load.AwaitedLoad;
import io.distsync.internal.concurrent.ShutdownDeadline;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts and stops the listeners with the context.
 *
 * <p>Requests may depend on the work of a listener, so listeners start before the web server and stop after it. Spring
 * Boot's web server has the phase {@code DEFAULT_PHASE - 2048}, and its graceful shutdown has {@code DEFAULT_PHASE -
 * 1024}.
 *
 * <p>Stopping waits for calls in progress and drops undelivered changes, because a restarted listener begins with the
 * current state. This class does not stop the service. The container closes the service after every bean that depends
 * on it.
 */
public final class ListenerLifecycle extends AbstractLifecycle implements AwaitedLoad.Source {

    public static final int PHASE = DEFAULT_PHASE - 3072;

    private final ListenerRegistry listeners;

    ListenerLifecycle(ListenerRegistry listeners) {
        super(PHASE);
        this.listeners = listeners;
    }

    ListenerRegistry listeners() {
        return listeners;
    }

    @Override
    public Stream<AwaitedLoad> awaitedLoads() {
        return listeners.localContainers().stream().flatMap(container -> container.awaitedLoad().stream());
    }

    @Override
    public void start() {
        setRunning(true);
        listeners.startAll(listeners.localContainers().stream()
                .filter(ListenerContainer::autoStartup)
                .toList());
    }

    /** Stops all listeners and waits for calls in progress. */
    @Override
    public void stop() {
        List<ListenerContainer<?>> all = new ArrayList<>(listeners.localContainers());
        all.forEach(ListenerContainer::mute);
        all.forEach(ListenerContainer::stop);
        setRunning(false);
    }

    /** Stops the listeners on a separate thread, so that a blocked listener cannot delay shutdown indefinitely. */
    @Override
    public void stop(Runnable callback) {
        if (listeners.localContainers().isEmpty()) {
            setRunning(false);
            callback.run();
            return;
        }
        ShutdownDeadline.whenOver(ShutdownDeadline.fork("distsync-listeners-stop", this::stop), () -> true, callback);
    }
}
