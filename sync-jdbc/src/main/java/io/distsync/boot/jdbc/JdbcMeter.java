package io.distsync.boot.jdbc;

import io.distsync.backend.BackendInfo;
import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.micrometer.core.instrument.Meter;
import java.util.List;

/** The gauges of PostgreSQL mode. Each shows the number with which a detail of the backend begins. */
enum JdbcMeter implements DocumentedMeter {
    SNAPSHOT_AGE(
            "sync.jdbc.snapshot.age",
            "oldestSnapshotAge",
            "Number of transactions since the oldest snapshot that a session of the database holds"),
    FREE_CONNECTIONS(
            "sync.jdbc.free.connections",
            "freeConnections",
            "Number of further connections that PostgreSQL would accept from this node");

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    private final String detail;

    JdbcMeter(String name, String detail, String description) {
        this.definition = new Definition(name, Meter.Type.GAUGE, null, description, List.of());
        this.detail = detail;
    }

    @Override
    public Definition definition() {
        return definition;
    }

    /** Returns NaN while the server has not reported the number. */
    double read(BackendInfo backend) {
        String value = backend.details().get(detail);
        return value == null ? Double.NaN : Double.parseDouble(value.split(" ", 2)[0]);
    }
}
