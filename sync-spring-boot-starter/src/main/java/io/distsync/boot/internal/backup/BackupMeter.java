package io.distsync.boot.internal.backup;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.micrometer.core.instrument.Meter;
import java.util.List;

/** The meters of backups. */
enum BackupMeter implements DocumentedMeter {
    AGE;

    @Override
    public Definition definition() {
        return new Definition(
                "sync.backup.age",
                Meter.Type.GAUGE,
                "seconds",
                "Time since the start of the last complete backup by any node, or infinity if the store has recorded none",
                List.of());
    }
}
