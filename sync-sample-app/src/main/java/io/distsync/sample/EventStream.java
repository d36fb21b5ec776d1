package io.distsync.sample;

import io.distsync.SyncListenerCallbacks;
import io.distsync.Versioned;
import io.distsync.version.Version;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter.SseEventBuilder;

/**
 * The event stream of one client. It is an ordinary listener of the shared state, so the library delivers every change
 * in order from a bounded buffer. A client that stops reading blocks only its own listener, and receives a reset if it
 * falls too far behind.
 *
 * <p>The first state event is {@code snapshot}. It is followed by {@code change} for each change, or by {@code reset}
 * if changes were skipped. These events have the id {@code epoch-revision}. A {@code status} event reports a new feed
 * status, and a {@code nodes} event carries the full list of nodes whenever the list changes.
 */
final class EventStream implements SyncListenerCallbacks<AppState> {

    private final NodeView view;
    private final NodeLifecycle lifecycle;
    private final Runnable onFailure;
    private final SseEmitter emitter = new SseEmitter(0L);

    /** Ensures that events are written in version order. */
    private final ReentrantLock writeLock = new ReentrantLock();

    private final AtomicBoolean heartbeatInFlight = new AtomicBoolean();
    private volatile long lastWriteNanos = System.nanoTime();
    private volatile String lastStatus = "";
    private volatile @Nullable ClusterView lastNodes;
    private @Nullable Version lastVersion;

    EventStream(NodeView view, NodeLifecycle lifecycle, Runnable onFailure) {
        this.view = view;
        this.lifecycle = lifecycle;
        this.onFailure = onFailure;
    }

    SseEmitter emitter() {
        return emitter;
    }

    /**
     * Sends the current state, unless the listener has already received it. Call this method after registering the
     * listener, so that no change is lost in between.
     */
    void start(Versioned<AppState> current) {
        sendState("change", current);
    }

    @Override
    public void onChange(Versioned<AppState> state) {
        sendState("change", state);
    }

    @Override
    public void onReset(Version from, Version to, Versioned<AppState> current) {
        sendState("reset", current);
    }

    /** Sends the list of nodes if it differs from the last list sent. */
    void nodesChanged() {
        writeLock.lock();
        try {
            ClusterView nodes = lifecycle.latest();
            if (!nodes.equals(lastNodes)) {
                lastNodes = nodes;
                write(SseEmitter.event().name("nodes").data(nodes, MediaType.APPLICATION_JSON), lastStatus);
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Returns whether the stream is idle or has an unsent status or node list. Always returns {@code false} before the
     * snapshot.
     */
    boolean needsHeartbeat(long maxIdleNanos) {
        boolean idle = System.nanoTime() - lastWriteNanos >= maxIdleNanos;
        return !lastStatus.isEmpty()
                && (idle
                        || !lastStatus.equals(view.status())
                        || !lifecycle.latest().equals(lastNodes));
    }

    /** Sends the nodes if they have changed, followed by either the new feed status or a keep-alive comment. */
    void sendHeartbeat() {
        if (!heartbeatInFlight.compareAndSet(false, true)) {
            return; // the client still blocks the previous heartbeat
        }
        try {
            nodesChanged();
            StateView now = view.latest();
            write(
                    now.status().equals(lastStatus)
                            ? SseEmitter.event().comment("heartbeat")
                            : SseEmitter.event().name("status").data(now, MediaType.APPLICATION_JSON),
                    now.status());
        } finally {
            heartbeatInFlight.set(false);
        }
    }

    private void sendState(String name, Versioned<AppState> state) {
        writeLock.lock();
        try {
            Version previous = lastVersion;
            if (previous != null && !state.version().isNewerThan(previous)) {
                return;
            }
            lastVersion = state.version();
            StateView body = view.of(state);
            write(
                    SseEmitter.event()
                            .id(body.epoch() + "-" + body.version())
                            .name(previous == null ? "snapshot" : name)
                            .data(body, MediaType.APPLICATION_JSON),
                    body.status());
        } finally {
            writeLock.unlock();
        }
    }

    private void write(SseEventBuilder event, String status) {
        writeLock.lock();
        try {
            emitter.send(event);
            lastWriteNanos = System.nanoTime();
            lastStatus = status;
        } catch (IOException | IllegalStateException e) {
            onFailure.run(); // the client disconnected, or the stream was completed
        } finally {
            writeLock.unlock();
        }
    }
}
