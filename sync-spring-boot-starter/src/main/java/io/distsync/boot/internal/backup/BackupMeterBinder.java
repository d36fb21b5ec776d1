package io.distsync.boot.internal.backup;

import io.distsync.backup.SyncBackups;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Publishes the age of the last backup. Each measurement starts a read of the history and does not wait for it, so an unreachable
 * store delays no scrape, and the age keeps growing. Thread-safe.
 */
public final class BackupMeterBinder implements MeterBinder {

    private final Supplier<SyncBackups> backups;
    private final TimeSource time;
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile double startedMillis = Double.NaN;

    public BackupMeterBinder(Supplier<SyncBackups> backups, TimeSource time) {
        this.backups = backups;
        this.time = time;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        BackupMeter.AGE.millis(this, BackupMeterBinder::ageMillis).register(registry);
    }

    private double ageMillis() {
        if (reading.compareAndSet(false, true)) {
            var unused = CompletableFuture.completedFuture(backups)
                    .thenCompose(source -> source.get().historyAsync())
                    .thenAccept(history -> startedMillis = history.isEmpty()
                            ? Double.NEGATIVE_INFINITY
                            : history.get(0).started().toEpochMilli())
                    .whenComplete((done, failure) -> reading.set(false));
        }
        return Math.max(0, time.epochMillis() - startedMillis);
    }
}
