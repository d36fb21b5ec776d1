package io.distsync.boot.internal.shard;

import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.distsync.shard.StopReason;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Registers the meters of each configured group. Other groups have none, because their number is unbounded. */
public record ShardMeterBinder(ManagedGroups groups) implements MeterBinder {

    static final MeterTag GROUP = MeterTag.any("group");
    static final MeterTag REASON = MeterTag.oneOf("reason", StopReason.values());

    @Override
    public void bindTo(MeterRegistry registry) {
        groups.all().forEach((name, group) -> bind(group, Tags.of(GROUP.of(name)), registry));
    }

    private static void bind(ManagedGroup group, Tags tags, MeterRegistry registry) {
        ShardMeter.OWNED.gauge(group, it -> it.owned().size()).tags(tags).register(registry);
        ShardMeter.UNOWNED.gauge(group, it -> it.status().unowned()).tags(tags).register(registry);
        ShardMeter.MEMBERS.gauge(group, it -> it.status().members()).tags(tags).register(registry);
        for (StopReason reason : StopReason.values()) {
            ShardMeter.STOPS
                    .counter(group, it -> (double) it.stops(reason))
                    .tags(tags.and(REASON.of(reason)))
                    .register(registry);
        }
    }
}
