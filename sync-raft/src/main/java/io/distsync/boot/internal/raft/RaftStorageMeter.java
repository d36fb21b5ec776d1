package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftStatistics;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The meters for the disk and the state of a Raft member. */
enum RaftStorageMeter implements DocumentedMeter {
    FSYNCS("sync.raft.fsyncs", Meter.Type.COUNTER, null, "Number of times that this member has forced its log to disk"),
    FSYNC_TIME(
            "sync.raft.fsync.time",
            Meter.Type.COUNTER,
            "seconds",
            "Time that this member has spent forcing its log to disk"),
    STATE_SIZE(
            "sync.raft.state.size",
            Meter.Type.GAUGE,
            BaseUnits.BYTES,
            "Estimated memory of all entries and retained changes"),
    STATE_QUOTA(
            "sync.raft.state.quota",
            Meter.Type.GAUGE,
            BaseUnits.BYTES,
            "Size at which this member, as the leader, rejects commits that enlarge the state"),
    TRANSFERS(
            "sync.raft.snapshot.transfers",
            Meter.Type.COUNTER,
            null,
            "Snapshots that this member has sent, received or failed to send",
            MeterTag.oneOf("outcome", "sent", "received", "failed"));

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    RaftStorageMeter(String name, Meter.Type type, @Nullable String unit, String description, MeterTag... tags) {
        this.definition = new Definition(name, type, unit, description, List.of(tags));
    }

    @Override
    public Definition definition() {
        return definition;
    }

    static void register(RaftSyncBackend backend, MeterRegistry registry) {
        FSYNCS.counter(backend, member -> member.statistics().fsyncs()).register(registry);
        FSYNC_TIME
                .counter(backend, member -> member.statistics().fsyncTime().toNanos() / 1e9)
                .register(registry);
        STATE_SIZE.gauge(backend, member -> member.statistics().stateBytes()).register(registry);
        STATE_QUOTA.gauge(backend, member -> member.statistics().quotaBytes()).register(registry);
        Map.<String, ToLongFunction<RaftStatistics>>of(
                        "sent",
                        RaftStatistics::snapshotsSent,
                        "received",
                        RaftStatistics::snapshotsReceived,
                        "failed",
                        RaftStatistics::failedTransfers)
                .forEach((outcome, count) -> TRANSFERS
                        .counter(backend, member -> count.applyAsLong(member.statistics()))
                        .tag("outcome", outcome)
                        .register(registry));
    }
}
