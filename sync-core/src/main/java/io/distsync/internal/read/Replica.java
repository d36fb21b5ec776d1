package io.distsync.internal.read;

import io.distsync.FeedStatus;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LocalView;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.deployment.Rewinds;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The live local copy of a topic or of one entry, shared by all handles of one node. A replica owns the subscription and the lock. It
 * applies each event to the {@link ReplicaState}, publishes the result to the {@link ReplicaListeners}, and updates the
 * {@link ViewStatus}.
 *
 * @param <T> the type of the topic's values
 */
final class Replica<T> implements MergingListener, LocalView {

    /*
     * Threads. The subscription calls the ChangeListener methods one at a time, and the pipeline calls acknowledged(). The
     * monitor of this object guards all writes to these parts. Handles read values and the status without a lock.
     */

    private static final Logger log = LoggerFactory.getLogger(Replica.class);

    private final String key;
    private final TopicFormat<T> format;
    private final ServiceContext context;
    private final ReplicaState<T> state;
    private final ViewContents<T> contents;
    private final ReplicaListeners<T> listeners;
    private final ViewSize size;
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

    /**
     * @param key the key of the entry, or the empty key for the whole topic
     * @param keptReachable an object that must stay reachable while this replica is subscribed
     */
    Replica(String key, TopicFormat<T> format, ServiceContext context, Object keptReachable) {
        this.key = key;
        this.format = format;
        this.context = context;
        this.keptReachable = keptReachable;
        this.state = new ReplicaState<>(format);
        this.contents = state.contents();
        this.status = new ViewStatus(context);
        this.firstLoad = new FirstLoad(context, "topic", format.givenName());
        this.listeners = new ReplicaListeners<>(
                new StateHub<>(this, key, state, format, context),
                new MapHub<>(this, state, format, firstLoad, context),
                format,
                firstLoad,
                context);
        this.size = new ViewSize(context);
    }

    /** Shows the single state from the pipeline's cache until the first snapshot arrives. */
    synchronized void seed(CachedEntry cached) {
        Payload payload = cached.payload();
        if (payload != null) {
            state.seed(cached.version(), payload);
        }
    }

    /** Subscribes without waiting for the snapshot. */
    void start() {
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
            firstLoad.close();
            size.release();
            onState(FeedState.STALE);
            closed = true;
            toClose = subscription;
            subscription = null;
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

    StateHub<T> stateListeners() {
        return listeners.ofState();
    }

    MapHub<T> mapListeners() {
        return listeners.ofMap();
    }

    /** A handle keeps the contents, which saves one load in each read. */
    ViewContents<T> contents() {
        return contents;
    }

    ViewValue<T> current() {
        return contents.single();
    }

    @Nullable
    ViewValue<T> entry(String entryKey) {
        return contents.entry(entryKey);
    }

    /** Reads the contents between two commits. */
    synchronized <R> R read(Function<ViewContents<T>, R> reader) {
        return reader.apply(contents);
    }

    synchronized Version position() {
        return state.position();
    }

    FeedStatus status() {
        return status.get();
    }

    synchronized ViewReport report() {
        return status.report(state.position());
    }

    /** Returns the keys as the feed has delivered them. */
    synchronized EarlierEntries.Keys keys() {
        List<String> keys = new ArrayList<>(contents.undecodableKeys());
        if (state.delivered().present()) {
            keys.add("");
        }
        contents.forEachOfFeed((each, value) -> keys.add(each));
        return new EarlierEntries.Keys(keys, state.position());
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
            if (firstLoad.refusal() != null) {
                return;
            }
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
        if (closed) {
            return;
        }
        state.applyPage(page, listeners);
        firstLoad.advance(page.entries().size());
        int entries = state.size();
        page.entries().forEach(entry -> size.add(entry.key(), entry.payload(), entries));
        finishEvent();
        signalAll();
    }

    @Override
    public synchronized void onChanges(List<Change> changes) {
        if (closed) {
            return;
        }
        if (state.applyCommit(changes, listeners)) {
            listeners.ofState().publish();
            signalAll();
        }
        listeners.ofMap().publishCommit(changes);
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            if (!change.key().isEmpty()) {
                size.add(change.key(), change.payload(), state.size());
            }
        }
        finishEvent();
    }

    private void finishEvent() {
        RejectedException refusal = size.refusal(format.givenName(), state.size());
        if (refusal == null) {
            state.completeLoadIfDue(listeners);
            updateStatus();
        } else {
            refuse(refusal);
        }
    }

    private void refuse(RejectedException refusal) {
        firstLoad.refuse(refusal);
        onState(FeedState.STALE);
        closed = true;
        state.clear();
        listeners.onRefused(refusal);
        context.dispatcher().execute(this::close);
    }

    @Override
    public synchronized void onReset(Version from, Version to) {
        if (closed) {
            return;
        }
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
        listeners.ofMap().publishReset(from, to, ResetCause.HISTORY_GONE);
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
        if (uncheckedListener == null || !state.hasEntries()) {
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
            listeners.ofMap().publishViewState(viewState);
        }
        if (isLoading && state.hasLoaded()) {
            isLoading = false;
            firstLoad.loaded();
        }
    }
}
