package io.distsync.boot.internal.event;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The gauges of event stores, projections and event handlers. */
enum EventMeter implements DocumentedMeter {
    SIZE("sync.events.size", "bytes", "Estimated size of the events of an event store", EventMeters.STORE),
    LIMIT(
            "sync.events.limit",
            "bytes",
            "Size at which an event store refuses appends; NaN without a limit",
            EventMeters.STORE),
    LAG(
            "sync.projection.lag",
            "revisions",
            "Distance from the checkpoint of a projection or an event handler to the last event",
            EventMeters.STORE,
            EventMeters.PROJECTION),
    REBUILD_LAG(
            "sync.projection.rebuild.lag",
            "revisions",
            "Distance from the checkpoint of a rebuild to the last event; NaN without a rebuild",
            EventMeters.STORE,
            EventMeters.PROJECTION),
    STALLED(
            "sync.projection.stalled",
            "seconds",
            "Time for which events have waited without progress of the projection or event handler",
            EventMeters.STORE,
            EventMeters.PROJECTION),
    STATE(
            "sync.projection.state",
            null,
            "1 if the projection or event handler is in the state, otherwise 0",
            EventMeters.STORE,
            EventMeters.PROJECTION,
            EventMeters.STATE),
    PARKED(
            "sync.projection.parked",
            "events",
            "Number of parked events of the active generation",
            EventMeters.STORE,
            EventMeters.PROJECTION),
    SKIPPED(
            "sync.projection.skipped",
            "events",
            "Number of events that the active generation has skipped",
            EventMeters.STORE,
            EventMeters.PROJECTION);

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    EventMeter(String name, @Nullable String unit, String description, MeterTag... tags) {
        this.definition = new Definition(name, Meter.Type.GAUGE, unit, description, List.of(tags));
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
