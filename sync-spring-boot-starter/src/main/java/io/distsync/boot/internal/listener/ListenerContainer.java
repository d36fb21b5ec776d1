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
import io.distsync.boot.internal.injection.TopicFailures;
import io.distsync.boot.internal.load.AwaitedLoad;
import io.distsync.boot.internal.method.Ownership;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LoadProgress;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.internal.context.MethodListener.Demand;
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
    private final Demand demand;
    private final List<Ownership> ownerships;
    private final ListenerTarget target;
    private final SyncListenerErrorHandler errorHandler;
    private final boolean autoStartup;

    /**
     * The current run, or {@code null} while stopped. A lock could deadlock here: {@link #stop} waits for a call in
     * progress, and that call may itself stop the listener.
     */
    private final AtomicReference<@Nullable Run> current = new AtomicReference<>();

    /** @param ownerships the leadership and the shards that the method needs */
    ListenerContainer(
            String id,
            Topic<T> topic,
            Demand demand,
            List<Ownership> ownerships,
            ListenerTarget target,
            SyncListenerErrorHandler errorHandler,
            boolean autoStartup) {
        this.id = id;
        this.topic = topic;
        this.demand = demand;
        this.ownerships = ownerships;
        this.target = target;
        this.errorHandler = errorHandler;
        this.autoStartup = autoStartup;
        ownerships.forEach(ownership -> ownership.onGain(this::onGain));
    }

    private void onGain() {
        Run run = current.get();
        if (run != null && run.duty != null) {
            run.duty.wake();
        }
    }

    String id() {
        return id;
    }

    String prefix() {
        return demand.prefix();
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
        return demand.calls() != Calls.LATEST_STATE || demand.laterOnly()
                ? load().map(AwaitedLoad::view)
                : Optional.empty();
    }

    /** Returns the delivery of the first contents to the method. Empty if it is stopped, skips them, or needs a leadership or shards. */
    Optional<AwaitedLoad> awaitedLoad() {
        return demand.laterOnly() || !ownerships.isEmpty() ? Optional.empty() : load();
    }

    private Optional<AwaitedLoad> load() {
        return Optional.ofNullable(current.get()).map(run -> run.awaitedLoad);
    }

    private Run open(SyncService service) {
        // The state is also the entry with the empty key, and only the listeners of a map can skip or keep values.
        boolean isPlain = !demand.takesPrevious() && !demand.laterOnly() && ownerships.isEmpty();
        try {
            // A handle also refuses a topic that logs keys only.
            return demand.isForState() && (isPlain || !topic.options().logPayloads())
                    ? new StateRun(service.sync(topic))
                    : new MapRun(service.map(topic));
        } catch (IllegalArgumentException e) {
            throw TopicFailures.refused("listener '" + id + "'", e);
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
    abstract class Run implements FirstLoad.NonBlockingListener, ListenerTarget.Caller {

        final @Nullable ListenerDuty duty = ownerships.isEmpty() ? null : new ListenerDuty(ownerships);
        volatile boolean muted;
        volatile @Nullable AwaitedLoad awaitedLoad;

        abstract void subscribe();

        abstract void unsubscribe();

        @Override
        public void registered(FirstLoad load, LoadProgress progress) {
            awaitedLoad = new AwaitedLoad("listener '" + id + "'", load, progress);
        }

        @Override
        public boolean isStopped() {
            return muted;
        }

        @Override
        public boolean isFor(Object shard) {
            return duty == null || duty.includes(shard);
        }

        @Override
        public boolean isOnDuty() {
            return duty == null || duty.isActive();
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
            handle.onChange(demand.calls() == Calls.STATE ? Delivery.EVERY : Delivery.LATEST, this);
        }

        @Override
        void unsubscribe() {
            handle.close();
        }

        @Override
        public void onChange(Versioned<T> state) throws Exception {
            if (!muted) {
                target.call(state, null, this);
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
        public Demand demand() {
            return demand;
        }

        @Override
        public @Nullable Duty duty() {
            return duty;
        }

        @Override
        public void onChange(MapChange<T> change, @Nullable T previous) throws Exception {
            if (muted) {
                return;
            }
            if (demand.isForState()) {
                target.call(change.versioned(), previous, this);
            } else {
                target.call(List.of(change), previous, this);
            }
        }

        @Override
        public void onChanges(List<MapChange<T>> changes) throws Exception {
            if (!muted) {
                target.call(changes, null, this);
            }
        }
    }
}
