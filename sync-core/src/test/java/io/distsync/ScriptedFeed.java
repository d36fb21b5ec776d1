package io.distsync;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One subscription of a {@link ScriptedBackend}. It tracks its position, so it can resume after a broken
 * connection.
 */
final class ScriptedFeed implements Subscription, ChangeListener {

    private final SyncBackend store;
    private final String topic;
    private final Scope scope;
    private final ChangeListener listener;
    private final Consumer<ScriptedFeed> onClose;
    private final Deque<Runnable> buffer = new ArrayDeque<>();
    private @Nullable Thread delivering;
    private boolean held;
    private boolean closed;
    private volatile Version position;
    private volatile boolean complete;
    private volatile Subscription connection = () -> {};

    ScriptedFeed(
            SyncBackend store,
            String topic,
            Version after,
            Scope scope,
            ChangeListener listener,
            Consumer<ScriptedFeed> onClose) {
        this.store = store;
        this.onClose = onClose;
        this.topic = topic;
        this.position = after;
        this.complete = !after.isAbsent();
        this.scope = scope;
        this.listener = listener;
    }

    void connect() {
        report(FeedState.RESYNCING);
        // A snapshot of an empty topic has no position, so the feed resumes at the beginning of the log.
        boolean fromTheBeginning = complete && position.isAbsent();
        connection = store.follow(topic, position, fromTheBeginning ? Scope.log() : scope, this);
    }

    void cut() {
        connection.close();
        report(FeedState.STALE);
    }

    void report(FeedState state) {
        deliver(() -> listener.onState(state));
    }

    void hold(boolean hold) {
        synchronized (buffer) {
            held = hold;
        }
        drain(Integer.MAX_VALUE, false);
    }

    void deliverOne() {
        drain(1, true);
    }

    @Override
    public void onSnapshot(Page page) {
        position = page.head();
        complete = !page.more();
        deliver(() -> listener.onSnapshot(ScriptedBackend.serialized(page)));
    }

    @Override
    public void onChanges(List<Change> changes) {
        position = changes.get(changes.size() - 1).version();
        deliver(() -> listener.onChanges(changes));
    }

    @Override
    public void onReset(Version from, Version to) {
        position = to;
        deliver(() -> listener.onReset(from, to));
    }

    @Override
    public void onState(FeedState state) {
        report(state);
    }

    private void deliver(Runnable call) {
        synchronized (buffer) {
            if (closed) {
                return;
            }
            buffer.add(call);
        }
        drain(Integer.MAX_VALUE, false);
    }

    /** Delivers buffered events on one thread at a time. */
    private void drain(int limit, boolean evenIfHeld) {
        for (int i = 0; i < limit; i++) {
            Runnable call;
            synchronized (buffer) {
                if (delivering != null || (held && !evenIfHeld)) {
                    return;
                }
                call = buffer.poll();
                if (call == null) {
                    return;
                }
                delivering = Thread.currentThread();
            }
            try {
                call.run();
            } finally {
                synchronized (buffer) {
                    delivering = null;
                    buffer.notifyAll();
                }
            }
        }
    }

    @Override
    public void close() {
        onClose.accept(this);
        connection.close();
        synchronized (buffer) {
            closed = true;
            buffer.clear();
            while (delivering != null && delivering != Thread.currentThread()) {
                try {
                    buffer.wait();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }
    }
}
