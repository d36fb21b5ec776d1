package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.time.TimeSource;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this member is up to date, by reading periodically. Hearing from a leader is not enough: the leader
 * may have lost its majority, or this member may lag far behind.
 */
final class Liveness {

    /* Threads. Confined to the event loop, except for the accessors, setRefused() and expectStop(). */

    private static final Logger log = LoggerFactory.getLogger(Liveness.class);

    /** A period without a majority. */
    record Outage(Instant since, String reason) {}

    private final Settings settings;
    private final ReadBarrier barrier;
    private final TimeSource clock;
    private final Runnable onChange;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean connected;
    private volatile @Nullable Outage outage;
    private volatile boolean stopping;
    private volatile boolean refused;
    private boolean probing;
    private long nextProbeNanos;

    Liveness(Settings settings, ReadBarrier barrier, TimeSource clock, Runnable onChange) {
        this.settings = settings;
        this.barrier = barrier;
        this.clock = clock;
        this.onChange = onChange;
        this.nextProbeNanos = clock.nanos();
    }

    boolean isConnected() {
        return connected;
    }

    /** Returns the current outage. There is none before the first probe has ended. */
    @Nullable
    Outage outage() {
        return outage;
    }

    /** Returns whether the cluster does not admit this node until an operator acts. */
    boolean isRefused() {
        return refused && !connected;
    }

    void setRefused(boolean value) {
        refused = value;
    }

    /** Completes when the member is up to date for the first time. */
    CompletableFuture<Void> ready() {
        return ready;
    }

    /** Announces that the member stops. The probes that fail from now on are no reason for a warning. */
    void expectStop() {
        stopping = true;
    }

    void tick(long nowNanos) {
        if (connected && nowNanos - nextProbeNanos > settings.requestTimeout().toNanos()) {
            disconnect(); // the process was paused
        }
        if (!probing && (!connected || nowNanos - nextProbeNanos >= 0)) {
            probing = true;
            nextProbeNanos = nowNanos + settings.requestTimeout().toNanos() / 8;
            CompletableFuture<ReadBarrier.Current> probe = new CompletableFuture<>();
            CompletionStage<?> stage = probe;
            stage.whenComplete((current, failure) -> onProbed(failure));
            barrier.submit(nowNanos + settings.requestTimeout().toNanos(), probe);
        }
    }

    /** Interrupts the feed until the next successful probe. */
    void disconnect() {
        if (connected) {
            connected = false;
            onChange.run();
        }
    }

    private void onProbed(@Nullable Throwable failure) {
        probing = false;
        if (failure != null) {
            onOutage(String.valueOf(failure.getMessage()));
        } else if (!connected) {
            outage = null;
            connected = true;
            RaftLogEvent.CAUGHT_UP.on(log).log("Raft member '{}' is up to date", settings.name());
            onChange.run();
            ready.complete(null);
        }
    }

    private void onOutage(String reason) {
        Outage earlier = outage;
        outage = new Outage(
                earlier == null ? clock.instant().minus(settings.requestTimeout()) : earlier.since(), reason);
        connected = false;
        if (earlier == null) {
            if (ready.isDone() && !stopping) {
                RaftLogEvent.MAJORITY_LOST
                        .on(log)
                        .log("Raft member '{}' reaches no majority: {}", settings.name(), reason);
            }
            onChange.run();
        }
    }
}
