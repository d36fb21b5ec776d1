package com.example.shelf;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import java.util.List;

enum ShelfMeter implements DocumentedMeter {
    SHELVES;

    @Override
    public Definition definition() {
        return new Definition(
                "sync.shelf.count", Meter.Type.GAUGE, null, "Number of shelves", List.of(MeterTag.any("shelf")));
    }
}
