package io.distsync.benchmarks.shard;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import java.util.List;

/** Measures the hand-over of shards. No peer offers the same feature. */
public final class ShardComparisons {

    private ShardComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        return List.of(new Comparison(
                "shards",
                "Hand-over of 125 of 1,000 shards",
                Metric.TIME,
                List.of(new Contender("distsync", fixture -> {
                    Fleet fleet = new Fleet(fixture, 8, 1_000);
                    return Trial.ofTime(fleet::restartOldestMember, restarts -> fleet.verify());
                }))));
    }
}
