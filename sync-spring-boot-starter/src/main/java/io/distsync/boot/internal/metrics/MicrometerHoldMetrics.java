package io.distsync.boot.internal.metrics;

import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldStatus;
import io.distsync.lease.LossReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Records the {@code sync.locks.*} or {@code sync.semaphores.*} meters. Names are not used as tags, because their
 * cardinality is unbounded.
 */
public final class MicrometerHoldMetrics implements HoldMetrics {

    private final Supplier<List<HoldStatus>> status;
    private final Map<Outcome, Timer> acquire = new EnumMap<>(Outcome.class);
    private final Timer hold;
    private final Map<LossReason, Counter> lost = new EnumMap<>(LossReason.class);

    /**
     * Registers the meters of one recipe.
     *
     * @param status called lazily by the gauges, because the recipe depends on this object
     */
    public MicrometerHoldMetrics(MeterRegistry registry, Recipe recipe, Supplier<List<HoldStatus>> status) {
        this.status = status;
        recipe.held.gauge(this, it -> it.sum(each -> each.grants().size())).register(registry);
        recipe.waiting.gauge(this, it -> it.sum(HoldStatus::waiting)).register(registry);
        for (Outcome outcome : Outcome.values()) {
            Tags tags = Tags.of(SyncTag.ACQUIRE_OUTCOME.of(outcome));
            acquire.put(outcome, recipe.acquire.timer().tags(tags).register(registry));
        }
        hold = recipe.hold.timer().register(registry);
        for (LossReason reason : LossReason.values()) {
            Tags tags = Tags.of(SyncTag.LOSS_REASON.of(reason));
            lost.put(reason, recipe.lost.counter().tags(tags).register(registry));
        }
    }

    @Override
    public void acquired(Outcome outcome, Duration waited) {
        Objects.requireNonNull(acquire.get(outcome)).record(waited);
    }

    @Override
    public void held(Duration elapsed) {
        hold.record(elapsed);
    }

    @Override
    public void lost(LossReason reason) {
        Objects.requireNonNull(lost.get(reason)).increment();
    }

    private int sum(ToIntFunction<HoldStatus> number) {
        return status.get().stream().mapToInt(number).sum();
    }

    /** The set of meters for each recipe. */
    public enum Recipe {
        LOCKS(
                SyncMeter.LOCKS_HELD,
                SyncMeter.LOCKS_WAITING,
                SyncMeter.LOCKS_ACQUIRE,
                SyncMeter.LOCKS_HOLD,
                SyncMeter.LOCKS_LOST),
        SEMAPHORES(
                SyncMeter.SEMAPHORES_HELD,
                SyncMeter.SEMAPHORES_WAITING,
                SyncMeter.SEMAPHORES_ACQUIRE,
                SyncMeter.SEMAPHORES_HOLD,
                SyncMeter.SEMAPHORES_LOST);

        private final SyncMeter held;
        private final SyncMeter waiting;
        private final SyncMeter acquire;
        private final SyncMeter hold;
        private final SyncMeter lost;

        Recipe(SyncMeter held, SyncMeter waiting, SyncMeter acquire, SyncMeter hold, SyncMeter lost) {
            this.held = held;
            this.waiting = waiting;
            this.acquire = acquire;
            this.hold = hold;
            this.lost = lost;
        }
    }
}
