package io.distsync.boot.internal.metrics;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The meters of the service, locks, semaphores, elections and the registry. */
enum SyncMeter implements DocumentedMeter {
    UPDATES(
            "sync.updates",
            Meter.Type.COUNTER,
            null,
            "Number of updates by outcome; an update that changes nothing counts as applied",
            SyncTag.TOPIC,
            SyncTag.UPDATE_OUTCOME),
    UPDATES_PENDING(
            "sync.updates.pending",
            Meter.Type.GAUGE,
            null,
            "Number of updates that are waiting for their outcome",
            SyncTag.TOPIC),
    CALLS_SHED(
            "sync.calls.shed",
            Meter.Type.COUNTER,
            null,
            "Number of reads and writes that failed as not applied because of overload"),
    CONFLICTS(
            "sync.conflicts",
            Meter.Type.COUNTER,
            null,
            "Number of commits that were retried after a conflict with another writer",
            SyncTag.TOPIC),
    COMMIT_BATCH(
            "sync.commit.batch",
            Meter.Type.DISTRIBUTION_SUMMARY,
            "updates",
            "Number of updates per commit",
            SyncTag.TOPIC),
    COMMIT_LATENCY(
            "sync.commit.latency",
            Meter.Type.TIMER,
            "seconds",
            "Time from building a batch to its outcome, including retries",
            SyncTag.TOPIC),
    LISTENER_DELIVERIES(
            "sync.listener.deliveries",
            Meter.Type.COUNTER,
            null,
            "Number of listener calls",
            SyncTag.TOPIC,
            SyncTag.DELIVERY_OUTCOME),
    LISTENER_LAG(
            "sync.listener.lag",
            Meter.Type.GAUGE,
            "changes",
            "Number of changes not yet delivered to the slowest listener",
            SyncTag.TOPIC),
    LISTENER_RESETS(
            "sync.listener.resets",
            Meter.Type.COUNTER,
            null,
            "Number of listener resets caused by buffer overflow or lost history",
            SyncTag.TOPIC),
    UNDECODABLE(
            "sync.undecodable",
            Meter.Type.COUNTER,
            null,
            "Number of stored values that could not be decoded",
            SyncTag.TOPIC),
    FEED_STATE(
            "sync.feed.state",
            Meter.Type.GAUGE,
            "topics",
            "Number of topics whose local view is in this state",
            SyncTag.TOPIC,
            SyncTag.FEED_STATE),
    VIEW_AGE(
            "sync.view.age",
            Meter.Type.GAUGE,
            "seconds",
            "Time since the oldest local view was last current; 0 if current, NaN if there is no view",
            SyncTag.TOPIC),
    BACKEND_UNREACHABLE(
            "sync.backend.unreachable",
            Meter.Type.GAUGE,
            "seconds",
            "Time since the store became unreachable; 0 if reachable"),
    BACKEND_DATA_LOST(
            "sync.backend.data.lost",
            Meter.Type.GAUGE,
            null,
            "1 from a detected loss of data until an operator acknowledges it, otherwise 0"),
    BROADCAST_PENDING(
            "sync.broadcast.pending",
            Meter.Type.GAUGE,
            "commits",
            "Number of commits from all nodes whose broadcast is unconfirmed (Kafka mode)"),
    BROADCAST_LOST(
            "sync.broadcast.lost",
            Meter.Type.COUNTER,
            "commits",
            "Number of commits that left the outbox without a confirmed broadcast (Kafka mode)"),
    BROADCAST_UNREACHABLE(
            "sync.broadcast.unreachable",
            Meter.Type.GAUGE,
            "seconds",
            "Time since all brokers became unreachable; 0 if any is reachable (Kafka mode)"),
    LOCKS_HELD("sync.locks.held", Meter.Type.GAUGE, "locks", "Number of locks held by this node"),
    LOCKS_WAITING("sync.locks.waiting", Meter.Type.GAUGE, "claims", "Number of lock requests waiting on this node"),
    LOCKS_ACQUIRE(
            "sync.locks.acquire",
            Meter.Type.TIMER,
            "seconds",
            "Time from a lock request to its outcome, excluding cancelled requests",
            SyncTag.ACQUIRE_OUTCOME),
    LOCKS_HOLD(
            "sync.locks.hold",
            Meter.Type.TIMER,
            "seconds",
            "Time from acquiring a lock until its release or loss, including the write to the store"),
    LOCKS_LOST(
            "sync.locks.lost",
            Meter.Type.COUNTER,
            null,
            "Number of locks lost before their release",
            SyncTag.LOSS_REASON),
    SEMAPHORES_HELD(
            "sync.semaphores.held",
            Meter.Type.GAUGE,
            "semaphores",
            "Number of semaphore grants held by this node; one grant can cover several permits"),
    SEMAPHORES_WAITING(
            "sync.semaphores.waiting", Meter.Type.GAUGE, "claims", "Number of permit requests waiting on this node"),
    SEMAPHORES_ACQUIRE(
            "sync.semaphores.acquire",
            Meter.Type.TIMER,
            "seconds",
            "Time from a permit request to its outcome, excluding cancelled requests",
            SyncTag.ACQUIRE_OUTCOME),
    SEMAPHORES_HOLD(
            "sync.semaphores.hold",
            Meter.Type.TIMER,
            "seconds",
            "Time from acquiring permits until their release or loss, including the write to the store"),
    SEMAPHORES_LOST(
            "sync.semaphores.lost",
            Meter.Type.COUNTER,
            null,
            "Number of semaphore grants lost before their release",
            SyncTag.LOSS_REASON),
    LEADER(
            "sync.leader",
            Meter.Type.GAUGE,
            null,
            "1 if this node is certain to lead the @LeaderOnly election, otherwise 0; absent until its first term",
            SyncTag.ELECTION),
    LEADER_CHANGES(
            "sync.leader.changes",
            Meter.Type.COUNTER,
            null,
            "Number of terms that this node has started in the @LeaderOnly election",
            SyncTag.ELECTION),
    REGISTRATIONS(
            "sync.registrations",
            Meter.Type.GAUGE,
            "instances",
            "Number of instances registered by this node",
            SyncTag.REGISTRATION_STATUS),
    REGISTRY_INSTANCES(
            "sync.registry.instances",
            Meter.Type.GAUGE,
            "instances",
            "Number of instances in this node's view of the service; NaN if there is no view",
            SyncTag.SERVICE,
            SyncTag.INSTANCE_STATUS);

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    SyncMeter(String name, Meter.Type type, @Nullable String unit, String description, MeterTag... tags) {
        this.definition = new Definition(name, type, unit, description, List.of(tags));
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
