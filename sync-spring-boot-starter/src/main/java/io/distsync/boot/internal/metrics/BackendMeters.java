package io.distsync.boot.internal.metrics;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.boot.internal.restore.LossStatusSection;
import io.distsync.internal.context.Shedding;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/** Registers the meters of the store and, if present, of the broadcast system. */
public final class BackendMeters implements MeterBinder {

    private final SyncService service;
    private final TimeSource time;
    private final ObjectProvider<LossStatusSection> losses;

    public BackendMeters(SyncService service, TimeSource time, ObjectProvider<LossStatusSection> losses) {
        this.service = service;
        this.time = time;
        this.losses = losses;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        SyncMeter.BACKEND_UNREACHABLE
                .millis(this, BackendMeters::unreachableMillis)
                .register(registry);
        SyncMeter.BACKEND_DATA_LOST.gauge(this, BackendMeters::dataLost).register(registry);
        SyncMeter.CALLS_SHED
                .counter(Shedding.on(service.backend()), Shedding::calls)
                .register(registry);
        if (service.status().backend().broadcast() != null) {
            bindBroadcast(registry);
        }
    }

    private void bindBroadcast(MeterRegistry registry) {
        SyncMeter.BROADCAST_PENDING
                .gauge(this, BackendMeters::pendingBroadcasts)
                .register(registry);
        SyncMeter.BROADCAST_LOST.counter(this, BackendMeters::lostBroadcasts).register(registry);
        SyncMeter.BROADCAST_UNREACHABLE
                .millis(this, BackendMeters::broadcastUnreachableMillis)
                .register(registry);
    }

    private double dataLost() {
        return losses.stream().anyMatch(section -> section.health() != null) ? 1 : 0;
    }

    private double unreachableMillis() {
        return millisSince(service.status().backend().unreachableSince());
    }

    private double lostBroadcasts() {
        return Long.parseLong(service.status().backend().details().getOrDefault(BackendInfo.LOST_BROADCASTS, "0"));
    }

    private double pendingBroadcasts() {
        BackendInfo.Broadcast broadcast = service.status().backend().broadcast();
        return broadcast == null ? 0 : broadcast.pending();
    }

    private double broadcastUnreachableMillis() {
        BackendInfo.Broadcast broadcast = service.status().backend().broadcast();
        return broadcast == null ? 0 : millisSince(broadcast.unreachableSince());
    }

    private double millisSince(@Nullable Instant since) {
        return since == null
                ? 0
                : Math.max(0, Duration.between(since, time.instant()).toMillis());
    }
}
