package io.distsync.boot.internal.listener;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapChange;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.autoconfigure.InvalidSyncTopicException;
import io.distsync.boot.internal.load.AwaitedLoad;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LoadProgress;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects one listener method to its topic. Can be started and stopped repeatedly. */
final class ListenerContainer<T> {

    private static final Logger log = LoggerFactory.getLogger(ListenerContainer.class);

    private final String id;
    private final Topic<T> topic;
    private final String prefix;
    private final Delivery delivery;
    private final ListenerTarget target;
    private final SyncListenerErrorHandler errorHandler;
    private final boolean autoStartup;

    /**
     * The current run, or {@code null} while stopped. A lock could deadlock here: {@link #stop} waits for a call in
     * progress, and that call may itself stop the listener.
     */
    private final AtomicReference<@Nullable Run> current = new AtomicReference<>();

    ListenerContainer(
            String id,
            Topic<T> topic,
            String prefix,
            Delivery delivery,
            ListenerTarget target,
            SyncListenerErrorHandler errorHandler,
            boolean autoStartup) {
        this.id = id;
        this.topic = topic;
        this.prefix = prefix;
        this.delivery = delivery;
        this.target = target;
        this.errorHandler = errorHandler;
        this.autoStartup = autoStartup;
    }

    String id() {
        return id;
    }

    boolean autoStartup() {
        return autoStartup;
    }

    boolean isRunning() {
        return current.get() != null;
    }

    void start(SyncService service) {
        if (isRunning()) {
            return;
        }
        Run run = open(service);
        if (current.compareAndSet(null, run)) {
            run.begin();
        } else {
            run.end();
        }
    }

    /** Returns the load after which the method receives each change. Empty if it is stopped, or receives only the latest state. */
    Optional<FirstLoad> firstLoad() {
        return delivery == Delivery.EVERY ? awaitedLoad().map(AwaitedLoad::view) : Optional.empty();
    }

    /** Returns the delivery of the first contents to the method. Empty if it is stopped. */
    Optional<AwaitedLoad> awaitedLoad() {
        return Optional.ofNullable(current.get()).map(run -> run.awaitedLoad);
    }

    private Run open(SyncService service) {
        try {
            return target.signature().isForMap() ? new MapRun(service.map(topic)) : new StateRun(service.sync(topic));
        } catch (IllegalArgumentException e) {
            throw InvalidSyncTopicException.refused("listener '" + id + "'", e);
        }
    }

    /** Prevents further calls without waiting for a call in progress. */
    void mute() {
        Run run = current.get();
        if (run != null) {
            run.muted = true;
        }
    }

    void stop() {
        Run run = current.getAndSet(null);
        if (run != null) {
            run.end();
        }
    }

    /** The subscription between one start and the next stop. The public methods serve both kinds of listener. */
    abstract class Run implements FirstLoad.NonBlockingListener {

        volatile boolean muted;
        volatile @Nullable AwaitedLoad awaitedLoad;

        abstract void subscribe();

        abstract void unsubscribe();

        @Override
        public void registered(FirstLoad load, LoadProgress progress) {
            awaitedLoad = new AwaitedLoad("listener '" + id + "'", load, progress);
        }

        void begin() {
            try {
                subscribe();
            } catch (ServiceClosedException e) {
                if (!muted) {
                    throw e;
                }
            }
        }

        void end() {
            muted = true;
            unsubscribe();
        }

        public void onError(Throwable error) {
            if (!muted && handleError(error) == ErrorHandling.STOP_LISTENER) {
                LogEvent.LISTENER_STOPPED
                        .on(log)
                        .log("Stopped listener {} of topic {} because a delivery failed", id, topic.name());
                if (current.compareAndSet(this, null)) {
                    end();
                }
            }
        }

        private ErrorHandling handleError(Throwable error) {
            try {
                return errorHandler.handle(id, error);
            } catch (RuntimeException e) {
                LogEvent.LISTENER_ERROR_HANDLER_FAILED
                        .on(log)
                        .setCause(e)
                        .log("Error handler of listener {} failed; the listener continues", id);
                return ErrorHandling.LOG_AND_CONTINUE;
            }
        }

        public String name() {
            return id;
        }
    }

    /** Inherits {@link SyncListenerCallbacks#onReset}, so a reset calls the method with the current state. */
    private final class StateRun extends Run implements SyncListenerCallbacks<T> {

        private final DistributedSync<T> handle;

        StateRun(DistributedSync<T> handle) {
            this.handle = handle;
        }

        @Override
        void subscribe() {
            handle.onChange(delivery, this);
        }

        @Override
        void unsubscribe() {
            handle.close();
        }

        @Override
        public void onChange(Versioned<T> state) throws Exception {
            if (!muted) {
                target.call(state);
            }
        }
    }

    private final class MapRun extends Run implements MethodListener<T> {

        private final SyncMap<T> map;

        MapRun(SyncMap<T> map) {
            this.map = map;
        }

        @Override
        void subscribe() {
            map.follow(Scope.entries(), Version.ABSENT, this);
            if (muted) {
                map.close(); // A concurrent stop may have missed the subscription.
            }
        }

        @Override
        void unsubscribe() {
            map.close();
        }

        @Override
        public String prefix() {
            return prefix;
        }

        @Override
        public boolean takesCommits() {
            return target.signature().form() == ListenerSignature.Form.CHANGES;
        }

        @Override
        public void onChanges(List<MapChange<T>> changes) throws Exception {
            if (!muted) {
                target.call(changes);
            }
        }
    }
}
