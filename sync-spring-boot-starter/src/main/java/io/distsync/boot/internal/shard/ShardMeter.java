package io.distsync.boot.internal.shard;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The meters of the configured shard groups. */
enum ShardMeter implements DocumentedMeter {
    OWNED(
            "sync.shards.owned",
            Meter.Type.GAUGE,
            "shards",
            "Number of shards of the configured group that are active on this node",
            ShardMeterBinder.GROUP),
    UNOWNED(
            "sync.shards.unowned",
            Meter.Type.GAUGE,
            "shards",
            "Number of shards of the configured group that have no owner",
            ShardMeterBinder.GROUP),
    MEMBERS(
            "sync.shards.members",
            Meter.Type.GAUGE,
            "members",
            "Number of members of the configured group",
            ShardMeterBinder.GROUP),
    STOPS(
            "sync.shards.stops",
            Meter.Type.COUNTER,
            null,
            "Number of shards that this node has stopped",
            ShardMeterBinder.GROUP,
            ShardMeterBinder.REASON);

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    ShardMeter(String name, Meter.Type type, @Nullable String unit, String description, MeterTag... tags) {
        this.definition = new Definition(name, type, unit, description, List.of(tags));
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
