package io.distsync.boot.web;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.micrometer.core.instrument.Meter;
import java.util.List;

/** The meters of the streams to browsers. */
enum StreamMeter implements DocumentedMeter {
    OPEN;

    @Override
    public Definition definition() {
        return new Definition(
                "sync.streams.open", Meter.Type.GAUGE, null, "Open streams from this node to browsers", List.of());
    }
}
