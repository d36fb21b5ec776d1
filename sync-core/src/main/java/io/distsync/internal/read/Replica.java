package io.distsync.internal.read;

import io.distsync.FeedStatus;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LocalView;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.deployment.Rewinds;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The live local copy of a topic or of one entry, shared by all handles of one node. A replica owns the subscription and the lock. It
 * applies each event to the {@link ReplicaState}, publishes the result through the {@link ListenerHub}, and updates the
 * {@link ViewStatus}.
 *
 * @param <T> the type of the topic's values
 */
final class Replica<T> implements ChangeListener, LocalView {

    /*
     * Threads. The subscription calls the ChangeListener methods one at a time, and the pipeline calls acknowledged(). The
     * monitor of this object guards all writes to the three parts. Handles read values and the status without a lock.
     */

    private static final Logger log = LoggerFactory.getLogger(Replica.class);

    private final TopicFormat<T> format;
    private final ServiceContext context;
    private final ReplicaState<T> state;
    private final ViewContents<T> contents;
    private final ListenerHub<T> listeners;
    private final ViewStatus status;
    private final FirstLoad firstLoad;

    @SuppressWarnings("UnusedVariable") // only prevents garbage collection
    private final Object keptReachable;

    /** Created by the first waiter, because most replicas never have one. */
    private volatile @Nullable ChangeSignal signal;

    private @Nullable Subscription subscription;

    /** The name of a listener of the single state, until the topic has shown whether it holds a state or a map. */
    private @Nullable String uncheckedListener;

    private boolean isUseChecked;
    private int handles;
    private boolean isLoading = true;
    private boolean wroteWhileLoading;
    private boolean closed;

    /** @param keptReachable an object that must stay reachable while this replica is subscribed */
    Replica(TopicFormat<T> format, ServiceContext context, Object keptReachable) {
        this.format = format;
        this.context = context;
        this.keptReachable = keptReachable;
        this.state = new ReplicaState<>(format);
        this.contents = state.contents();
        this.listeners = new ListenerHub<>(this, state, format, context);
        this.status = new ViewStatus(context);
        this.firstLoad = new FirstLoad(context, "topic", format.givenName());
    }

    /** Shows the single state from the pipeline's cache until the first snapshot arrives. */
    synchronized void seed(CachedEntry cached) {
        Payload payload = cached.payload();
        if (payload != null) {
            state.seed(cached.version(), payload);
        }
    }

    /** Subscribes to one entry, or to the whole topic for the empty key, without waiting for the snapshot. */
    void start(String key) {
        String topic = format.topic().name();
        Subscription started = key.isEmpty()
                ? context.backend().follow(topic, Version.ABSENT, Scope.entries(), this)
                : context.backend().follow(topic, Version.ABSENT, Scope.keys(Set.of(key)), new EntryFeed(this));
        boolean alreadyClosed;
        synchronized (this) {
            subscription = started;
            alreadyClosed = closed;
        }
        if (alreadyClosed) {
            started.close();
        }
    }

    /** Ends the subscription. Handles keep their last values and become stale. */
    void close() {
        Subscription toClose;
        synchronized (this) {
            if (closed) {
                return;
            }
            firstLoad.close();
            onState(FeedState.STALE);
            closed = true;
            toClose = subscription;
        }
        // Outside the monitor: close() waits for a running callback, which may be waiting for the monitor.
        if (toClose != null) {
            toClose.close();
        }
        signalAll();
    }

    synchronized void retain() {
        handles++;
    }

    /** Releases one handle. Returns whether it was the last handle. */
    synchronized boolean release() {
        return --handles == 0;
    }

    // Called by handles.

    FirstLoad firstLoad() {
        return firstLoad;
    }

    /** Returns the version that the first load has found, or {@code null} if it is pending or may include an own write. */
    synchronized @Nullable Version loadedVersion() {
        return wroteWhileLoading ? null : state.loadedVersion();
    }

    ListenerHub<T> listeners() {
        return listeners;
    }

    /** A handle keeps the contents, which saves one load in each read. */
    ViewContents<T> contents() {
        return contents;
    }

    ViewValue<T> current() {
        return contents.single();
    }

    @Nullable
    ViewValue<T> entry(String key) {
        return contents.entry(key);
    }

    synchronized Map<String, ViewValue<T>> entries() {
        return contents.copy();
    }

    synchronized Version position() {
        return state.position();
    }

    FeedStatus status() {
        return status.get();
    }

    @Nullable
    Instant currentAsOf() {
        return status.currentAsOf();
    }

    synchronized CompletableFuture<Void> whenCurrent() {
        return status.whenCurrent();
    }

    /** Waits until the single state has a different version. Returns false on timeout or cancellation. */
    boolean awaitChange(Version seen, long timeoutNanos, BooleanSupplier cancelled) throws InterruptedException {
        BooleanSupplier changed = () -> !current().version().equals(seen);
        Objects.requireNonNullElseGet(signal, this::createSignal)
                .await(() -> changed.getAsBoolean() || cancelled.getAsBoolean(), timeoutNanos, context.time());
        return changed.getAsBoolean();
    }

    private synchronized ChangeSignal createSignal() {
        ChangeSignal created = Objects.requireNonNullElseGet(signal, ChangeSignal::new);
        signal = created;
        return created;
    }

    /** Wakes the threads in {@link #awaitChange}. */
    void signalAll() {
        ChangeSignal existing = signal;
        if (existing != null) {
            existing.signalAll();
        }
    }

    // Called by the pipeline.

    @Override
    public Version version() {
        return current().version();
    }

    @Override
    public void acknowledged(List<@Nullable Change> outcomes) {
        if (isAlreadyVisible(outcomes)) {
            return;
        }
        synchronized (this) {
            wroteWhileLoading |= isLoading;
            for (Change change : outcomes) {
                if (change != null) {
                    state.applyOwnWrite(change);
                }
            }
        }
        signalAll();
    }

    /** Avoids the lock for a topic with only a single state if the feed was faster, as it always is in local mode. */
    private boolean isAlreadyVisible(List<@Nullable Change> outcomes) {
        for (int i = outcomes.size() - 1; i >= 0; i--) {
            Change newest = outcomes.get(i);
            if (newest != null) {
                return newest.key().isEmpty()
                        && !newest.version().isNewerThan(current().version())
                        && !contents.hasEntries()
                        && status.get().isCurrent();
            }
        }
        return true;
    }

    @Override
    public synchronized @Nullable CachedEntry known() {
        Payload payload = state.deliveredPayload();
        return payload == null ? null : new CachedEntry(state.delivered().version(), payload);
    }

    // Called by the subscription.

    @Override
    public synchronized void onSnapshot(Page page) {
        ReplicaState.AppliedSnapshot snapshot = state.applyPage(page, listeners);
        if (snapshot != null) {
            listeners.publishSnapshot(snapshot);
            updateStatus();
            signalAll();
        }
    }

    @Override
    public synchronized void onChanges(List<Change> changes) {
        if (state.applyCommit(changes, listeners)) {
            listeners.publishStates();
            signalAll();
        }
        listeners.publishCommit(changes);
        updateStatus();
    }

    @Override
    public synchronized void onReset(Version from, Version to) {
        boolean hasData = contents.hasEntries() || !current().version().isAbsent(); // A removed topic has none.
        if (hasData && format.topic().options().idleMillis() == Long.MAX_VALUE) {
            Rewinds.onReset(context.backend(), format.topic().name(), from, to);
        }
        state.beginReset(from, to);
        LogEvent.VIEW_RESET
                .on(log)
                .log(
                        "Topic '{}': the changes after {} up to {} are no longer available; reloading the view",
                        format.givenName(),
                        from,
                        to);
        listeners.publishReset(from, to);
    }

    @Override
    public synchronized void onState(FeedState feedState) {
        if (!closed && state.applyFeedState(feedState)) {
            signalAll();
            updateStatus();
        }
    }

    /** Warns once if the topic has only entries, which a listener of the single state does not receive. */
    synchronized void expectState(String listener) {
        if (!isUseChecked) {
            uncheckedListener = listener;
            checkUse();
        }
    }

    private void checkUse() {
        if (uncheckedListener == null || !state.hasSnapshot()) {
            return;
        }
        boolean hasState = !contents.single().version().isAbsent();
        if (!hasState && contents.hasEntries()) {
            LogEvent.STATE_LISTENER_ON_MAP
                    .on(log)
                    .log(
                            "Topic '{}' is used as a map, and listener {} is never called for its entries. Use"
                                    + " SyncMap.follow, or declare a @SyncListener method with (String key, T value)",
                            format.givenName(),
                            uncheckedListener);
        }
        if (hasState || contents.hasEntries()) {
            isUseChecked = true;
            uncheckedListener = null;
        }
    }

    private void updateStatus() {
        checkUse();
        FeedState viewState = state.viewState();
        if (status.change(viewState)) {
            listeners.publishViewState(viewState);
        }
        if (isLoading && state.hasLoaded()) {
            isLoading = false;
            firstLoad.loaded();
        }
    }
}
