package io.distsync.config;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Subscription;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.Listeners;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Binds each stored snapshot of some profiles, and publishes the valid results. */
final class ConfigWatch<T> implements FirstLoad.Owner, LiveConfig<T>, MapListener<StoredDocument> {

    /*
     * Threads. The service's dispatcher calls the MapListener methods, and a callback thread retries a failed search of
     * the history. Both hold `binding`, under which they may block. The monitor only orders the publication of an object
     * with the addition of a listener. Readers take no lock.
     */

    /** The number of objects that wait for a slow listener. */
    static final int MAX_BACKLOG = 256;

    private static final int MAX_CAUSES = 10;
    private static final Logger log = LoggerFactory.getLogger(ConfigWatch.class);
    private static final Backoff RETRIES = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(30));

    private final DocumentStore store;
    private final List<String> profiles;
    private final Function<ConfigSnapshot, T> binder;
    private final RecipeRuntime runtime;
    private final Consumer<ConfigWatch<T>> onClose;
    private final ReentrantLock binding = new ReentrantLock();
    private final Listeners<T> listeners;
    private final FirstLoad firstLoad;

    /** Any other initial snapshot comes from the store, so it may stand in for the first load. */
    private final boolean startsEmpty;

    private DocumentStore.State stored;

    /** Whether {@link #stored} may lack a document, because an entry could not be decoded. */
    private boolean incomplete;

    /** Whether the history may have a valid snapshot that is newer than the active one. */
    private boolean missedChanges;

    private boolean retryScheduled;
    private volatile T value;
    private volatile ConfigStatus status;
    private volatile Subscription subscription = () -> {};
    private volatile boolean closed;

    ConfigWatch(
            DocumentStore store,
            ConfigSnapshot initial,
            Function<ConfigSnapshot, T> binder,
            RecipeRuntime runtime,
            Consumer<ConfigWatch<T>> onClose) {
        this.store = store;
        this.profiles = initial.profiles();
        this.binder = Objects.requireNonNull(binder, "binder");
        this.runtime = runtime;
        this.listeners = new Listeners<>(runtime, this::current, MAX_BACKLOG, ConfigWatch::logListenerFailure);
        this.onClose = onClose;
        this.firstLoad = store.newFirstLoad();
        this.stored = DocumentStore.State.of(profiles, List.of());
        this.startsEmpty = initial.equals(ConfigSnapshot.empty(profiles));
        this.status = new ConfigStatus(initial, initial, List.of(), FeedState.RESYNCING, 0, 0);
        this.value = bind(initial);
        firstLoad.delayReadinessWhile(() -> startsEmpty);
    }

    void start() {
        subscription = store.follow(profiles, this);
    }

    @Override
    public T get() {
        if (!firstLoad.isLoaded() && !binding.isHeldByCurrentThread()) { // A binder may read the previous object.
            return startsEmpty ? loaded() : FirstLoad.readOrElse(this::loaded, this::current);
        }
        return value;
    }

    @Override
    public FirstLoad firstLoad() {
        return firstLoad;
    }

    private T loaded() {
        firstLoad.await();
        return value;
    }

    private T current() {
        return value;
    }

    @Override
    public CompletableFuture<LiveConfig<T>> whenLoaded() {
        return firstLoad.whenLoaded(this);
    }

    @Override
    public ConfigStatus status() {
        return closed ? status.withFeed(FeedState.STALE) : status;
    }

    @Override
    public synchronized Subscription onChange(Consumer<? super T> listener) {
        if (closed) {
            throw new IllegalStateException("the configuration is closed");
        }
        return listeners.add(Objects.requireNonNull(listener, "listener"));
    }

    private static void logListenerFailure(Throwable failure) {
        LogEvent.CONFIG_LISTENER_FAILED
                .on(log)
                .setCause(withoutMessages(failure, MAX_CAUSES))
                .log("A configuration listener failed; the stack trace omits messages, which may contain values");
    }

    private static Throwable withoutMessages(Throwable failure, int causes) {
        Throwable cause = failure.getCause();
        Throwable copy = new Throwable(
                failure.getClass().getName(), cause == null || causes == 0 ? null : withoutMessages(cause, causes - 1));
        copy.setStackTrace(failure.getStackTrace());
        return copy;
    }

    @Override
    public void onSnapshot(List<MapEntry<StoredDocument>> entries, Version head) {
        exclusively(() -> {
            stored = DocumentStore.State.of(profiles, entries);
            missedChanges = true;
            reconcile(0);
            firstLoad.loaded();
        });
    }

    @Override
    public void onChanges(List<MapChange<StoredDocument>> changes) {
        exclusively(() -> {
            changes.forEach(change -> stored = stored.withEntry(change.key(), change.versioned()));
            reconcile(0);
        });
    }

    @Override
    public void onState(FeedState state) {
        exclusively(() -> status = status.withFeed(state));
    }

    @Override
    public void onError(Throwable error) {
        exclusively(() -> {
            incomplete = true;
            missedChanges = true;
            reject(
                    status.latest(),
                    List.of("a stored document cannot be read: "
                            + error.getClass().getSimpleName()));
        });
    }

    private void reconcile(int retry) {
        try {
            if (incomplete) {
                // A snapshot omits an undecodable document. Binding the rest would reset its properties to defaults.
                stored = store.read(profiles);
                incomplete = false;
                receive(stored.snapshot());
            } else if (!stored.snapshot().equals(status.latest())) {
                receive(stored.snapshot());
            }
            if (missedChanges && !status.problems().isEmpty()) {
                store.findBefore(stored, this::tryFallBackTo);
            }
            missedChanges = false;
        } catch (SyncException e) {
            log.debug("Failed to read the configuration; retrying", e);
            scheduleRetry(retry);
        }
    }

    private void scheduleRetry(int retry) {
        if (!retryScheduled) {
            retryScheduled = true;
            Runnable task = () -> {
                retryScheduled = false;
                reconcile(retry + 1);
            };
            runtime.scheduler()
                    .schedule(() -> runtime.callbacks().execute(() -> exclusively(task)), RETRIES.delay(retry));
        }
    }

    private void receive(ConfigSnapshot snapshot) {
        ConfigSnapshot previous = status.latest();
        if (snapshot.isBehind(previous)) {
            LogEvent.CONFIG_REWOUND
                    .on(log)
                    .log("The store has lost configuration changes: it has {} after {}", snapshot, previous);
        }
        try {
            publish(bind(snapshot), status.afterApplying(snapshot));
        } catch (InvalidConfigException e) {
            reject(snapshot, e.problems());
        }
    }

    private boolean tryFallBackTo(ConfigSnapshot snapshot) {
        try {
            if (!closed && !snapshot.equals(status.active())) {
                publish(bind(snapshot), status.afterFallingBackTo(snapshot));
            }
            return true;
        } catch (InvalidConfigException e) {
            return false;
        }
    }

    private T bind(ConfigSnapshot snapshot) {
        try {
            return Objects.requireNonNull(binder.apply(snapshot));
        } catch (RuntimeException e) {
            throw InvalidConfigException.from(e);
        }
    }

    private void publish(T next, ConfigStatus nextStatus) {
        synchronized (this) {
            boolean changed = !next.equals(value);
            value = next;
            status = nextStatus;
            if (changed) {
                listeners.publish();
            }
        }
        LogEvent.CONFIG_APPLIED.on(log).log("Applied configuration {}", nextStatus.active());
    }

    private void reject(ConfigSnapshot snapshot, List<String> problems) {
        LogEvent.CONFIG_REJECTED
                .on(log)
                .log(
                        "Rejected configuration {} and kept {}: {}",
                        snapshot,
                        status.active(),
                        String.join("; ", problems));
        status = status.afterRejecting(snapshot, problems);
    }

    private void exclusively(Runnable task) {
        binding.lock();
        try {
            if (!closed) {
                task.run();
            }
        } finally {
            binding.unlock();
        }
    }

    @Override
    public void close() {
        runtime.awaitCallbacks(stop());
    }

    /** Closes the watch. The future completes when its running listeners have returned. */
    CompletableFuture<Void> stop() {
        synchronized (this) {
            closed = true;
        }
        firstLoad.close();
        CompletableFuture<Void> returned = listeners.removeAll();
        subscription.close();
        onClose.accept(this);
        return returned;
    }
}
