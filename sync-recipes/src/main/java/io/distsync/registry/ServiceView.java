package io.distsync.registry;

import io.distsync.FeedStatus;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.recipe.Listeners;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A live view of the instances of one service, shared by all users of the registry. Lookups read an immutable snapshot,
 * without I/O or locks. Only the first lookup waits for the view to load, within the timeout of the service.
 *
 * <p>While the store is unavailable, the view keeps the last known list and {@link #status()} reports since when it is
 * stale. After an outage or a loss of data, a missing instance stays listed for one more lease, because it may be about
 * to register again. During that time the status is {@link FeedStatus.Resyncing}.
 */
public final class ServiceView {

    /*
     * Threads. The map listener delivers events one at a time, and the scheduler evicts suspects. The monitor guards
     * the roster and the state derived from it, and is never held during a call to the store or to application code.
     * "snapshot" and "status" are volatile, so readers need no lock.
     */

    private final RecipeRuntime runtime;
    private final String service;
    private final SyncMap<StoredInstance> map;
    private final FirstLoad firstLoad;
    private final Subscription subscription;
    private final Listeners<ServiceSnapshot> listeners;
    private final List<CompletableFuture<ServiceView>> awaiting = new ArrayList<>();
    private final Roster roster = new Roster();
    private final ServiceSnapshot initialSnapshot;
    private volatile ServiceSnapshot snapshot;
    private volatile FeedStatus status;

    /** The time when the view stopped being current, or {@code null} while it is current. */
    private @Nullable Instant outdatedSince;

    private Scheduler.@Nullable Cancellable timer;
    private boolean closed;

    ServiceView(RecipeRuntime runtime, String service, SyncMap<StoredInstance> map) {
        this.runtime = runtime;
        this.service = service;
        this.map = map;
        firstLoad = RecipeMap.of(map).newFirstLoad("service", service).delayingReadiness();
        initialSnapshot = ServiceSnapshot.of(service, List.of());
        snapshot = initialSnapshot;
        outdatedSince = runtime.time().instant();
        status = new FeedStatus.Resyncing(outdatedSince);
        listeners = new Listeners<>(runtime, () -> snapshot, 1, ListenerLog::failed);
        subscription = map.follow(Scope.entries(), Version.ABSENT, new Feed());
    }

    /** Returns the name of the service whose instances this view follows. */
    public String service() {
        return service;
    }

    /** Returns the current snapshot, which stays the same object until the instances change. */
    public ServiceSnapshot snapshot() {
        firstLoad.await();
        return snapshot;
    }

    /** Returns all instances; see {@link ServiceSnapshot#all()}. */
    public List<ServiceInstance> all() {
        return snapshot().all();
    }

    /** Returns the instances that accept calls; see {@link ServiceSnapshot#available()}. */
    public List<ServiceInstance> available() {
        return snapshot().available();
    }

    /** Returns the instance with the given id; see {@link ServiceSnapshot#find}. */
    public Optional<ServiceInstance> find(String id) {
        return snapshot().find(id);
    }

    /** Returns the instances that match the filter; see {@link ServiceSnapshot#matching}. */
    public List<ServiceInstance> matching(Predicate<? super ServiceInstance> filter) {
        return snapshot().matching(filter);
    }

    /** Returns whether the view has loaded. Monitoring code checks this before a lookup, so that it never waits. */
    public boolean isLoaded() {
        return firstLoad.isLoaded();
    }

    FirstLoad firstLoad() {
        return firstLoad;
    }

    /** Returns whether the view is current and, if not, since when. */
    public FeedStatus status() {
        return status;
    }

    /**
     * Returns a future that completes on a callback thread when the view becomes current. If the view is already
     * current, the future is complete. It fails with {@link ServiceClosedException} if the registry closes first.
     */
    public CompletableFuture<ServiceView> whenCurrent() {
        CompletableFuture<ServiceView> future = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(
                        SyncRegistry.closedException("service '" + service + "' has no live view"));
            }
            if (outdatedSince != null) {
                awaiting.add(future);
                return future;
            }
        }
        future.complete(this);
        return future;
    }

    /**
     * Registers a listener that receives the previously delivered snapshot and the current snapshot. In the first call,
     * the previous snapshot is empty. Calls run on callback threads and never overlap. Changes during a call are
     * coalesced into one further call.
     */
    public Subscription onChange(BiConsumer<? super ServiceSnapshot, ? super ServiceSnapshot> listener) {
        return listeners.add(initialSnapshot, Objects.requireNonNull(listener, "listener"));
    }

    /** Closes the view. The future completes when its running listeners have returned. */
    CompletableFuture<Void> close() {
        List<CompletableFuture<ServiceView>> pending;
        synchronized (this) {
            closed = true;
            status = new FeedStatus.Stale(outdatedSince == null ? runtime.time().instant() : outdatedSince);
            cancelTimer();
            pending = List.copyOf(awaiting);
            awaiting.clear();
        }
        ServiceClosedException failure =
                SyncRegistry.closedException("service '" + service + "' no longer has a live view");
        pending.forEach(future -> runtime.callbacks().execute(() -> future.completeExceptionally(failure)));
        firstLoad.close();
        subscription.close();
        map.close();
        return listeners.removeAll();
    }

    private final class Feed implements MapListener<StoredInstance> {

        @Override
        public void onSnapshot(List<MapEntry<StoredInstance>> entries, Version head) {
            applyEvent(head, () -> roster.snapshot(entries, head, runtime.time().nanos()));
            firstLoad.loaded();
        }

        @Override
        public void onChanges(List<MapChange<StoredInstance>> changes) {
            Version head = changes.get(changes.size() - 1).versioned().version();
            applyEvent(head, () -> roster.changes(changes, runtime.time().nanos()));
        }

        @Override
        public void onState(FeedState state) {
            applyEvent(snapshot.version(), () -> {
                roster.state(state, runtime.time().nanos());
                return false;
            });
        }
    }

    private void evictSuspects() {
        applyEvent(snapshot.version(), () -> roster.evictSuspects(runtime.time().nanos()));
    }

    /** Applies an event to the roster and publishes the resulting snapshot and status. */
    private void applyEvent(Version version, BooleanSupplier event) {
        List<CompletableFuture<ServiceView>> ready;
        boolean changed;
        synchronized (this) {
            if (closed) {
                return;
            }
            changed = event.getAsBoolean();
            if (changed) {
                snapshot = ServiceSnapshot.of(service, version, roster.instances());
            }
            ready = updateStatus();
            cancelTimer();
            OptionalLong wait = roster.nanosUntilEviction(runtime.time().nanos());
            if (wait.isPresent()) {
                timer = runtime.scheduler().schedule(this::evictSuspects, Duration.ofNanos(wait.getAsLong()));
            }
        }
        if (changed) {
            listeners.publish();
        }
        ready.forEach(future -> runtime.callbacks().execute(() -> future.complete(this)));
    }

    /** Updates the status and returns the {@link #whenCurrent} futures that can complete. */
    private List<CompletableFuture<ServiceView>> updateStatus() {
        if (roster.state() == FeedState.CURRENT && !roster.hasSuspects()) {
            outdatedSince = null;
            status = new FeedStatus.Current();
            List<CompletableFuture<ServiceView>> ready = List.copyOf(awaiting);
            awaiting.clear();
            return ready;
        }
        Instant since = outdatedSince == null ? runtime.time().instant() : outdatedSince;
        outdatedSince = since;
        status = roster.state() == FeedState.STALE ? new FeedStatus.Stale(since) : new FeedStatus.Resyncing(since);
        return List.of();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
