package io.distsync.benchmarks.shard;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.benchmarks.Spread;
import io.distsync.benchmarks.shard.CountingBackend.Traffic;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.ShardView;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/** Measures hand-overs, moves and traffic of a group on a real Redis server, and prints the rows of a table. */
public final class ShardBenchmark {

    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);
    private static final ShardOptions EAGER = ShardOptions.defaults().withSettleTime(Duration.ZERO);
    private static final ShardOptions SETTLING = EAGER.withSettleTime(Duration.ofMillis(400));

    private final Queue<SyncBackend> connections = new ArrayDeque<>();
    private final Map<String, List<Double>> figures = new LinkedHashMap<>();
    private final int members;
    private final int count;

    ShardBenchmark(int members, int count) {
        this.members = members;
        this.count = count;
    }

    /** Runs three rounds, or the number of rounds in the first argument. */
    public static void main(String[] arguments) {
        int rounds = arguments.length == 0 ? 3 : Integer.parseInt(arguments[0]);
        System.out.println("| measurement | median (min … max) | samples |\n|---|---|---|");
        new ShardBenchmark(8, 1_000)
                .run(rounds)
                .forEach((name, values) ->
                        System.out.println("| " + name + " | " + Spread.of(values) + " | " + values.size() + " |"));
    }

    Map<String, List<Double>> run(int rounds) {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                RedisClient client = RedisClient.create()) {
            client.setOptions(RedisSyncBackend.safe(ClientOptions.create()));
            try {
                for (int i = 0; i < members + 3; i++) {
                    connections.add(RedisSyncBackend.builder(client, RedisURI.create(redis.uri()))
                            .build());
                }
                // The counts come first, so that they warm up the JVM for the times.
                for (int round = 0; round < rounds; round++) {
                    countMoves();
                }
                for (int round = 0; round < rounds; round++) {
                    measureHandOvers(members);
                    measureHandOvers(count);
                    measureLeases();
                }
            } finally {
                connections.forEach(SyncBackend::close);
            }
        }
        return figures;
    }

    private void countMoves() {
        countMoves("rolling restart, replacement starts first", SETTLING, members, fleet -> {
            fleet.add(1);
            fleet.remove();
            fleet.awaitAllOwned();
        });
        countMoves(
                "rolling restart in place, with a restart delay",
                SETTLING.withRestartDelay(Duration.ofMinutes(1)),
                members,
                fleet -> {
                    fleet.remove();
                    fleet.add(1);
                    fleet.awaitAllOwned();
                });
        countMoves(
                "rolling restart in place, steps within the settle time", SETTLING, members, ShardBenchmark::restart);
        countMoves("rolling restart in place, balanced after each step", EAGER, members, fleet -> {
            restart(fleet);
            fleet.awaitBalance();
        });
        countMoves("three members join together", SETTLING, 1, fleet -> fleet.add(3));
    }

    private static void restart(Fleet fleet) {
        fleet.remove();
        fleet.awaitAllOwned();
        fleet.add(1);
    }

    private void countMoves(String name, ShardOptions options, int steps, Consumer<Fleet> step) {
        try (Fleet fleet = balanced(count, options)) {
            fleet.starts.set(0);
            for (int i = 0; i < steps; i++) {
                step.accept(fleet);
            }
            fleet.awaitBalance();
            record(name + ", moves", fleet.starts.doubleValue());
        }
    }

    /** Measures from the call of {@code close} until the last shard of that member has started elsewhere. */
    private void measureHandOvers(int shards) {
        try (Fleet fleet = balanced(shards, EAGER)) {
            for (int i = 0; i < 2 * members; i++) {
                long begin = System.nanoTime();
                fleet.remove();
                fleet.awaitAllOwned();
                record(
                        "planned hand-over of " + shards / members + " of " + shards + " shards, ms",
                        fleet.millisToLastStart(begin));
                fleet.add(1);
                fleet.awaitBalance();
            }
        }
    }

    private void measureLeases() {
        Traffic observed = new Traffic();
        try (Fleet fleet = balanced(count, EAGER.withLease(SHORT_LEASE));
                SyncService service = SyncService.using(new CountingBackend(connections.element(), observed));
                SyncShards observer = SyncShards.using(service)) {
            ShardView view = observer.observe(fleet.name());
            measureIdleTraffic(fleet.traffic);

            fleet.traffic.commits.set(0);
            long crashed = fleet.crash();
            fleet.awaitAllOwned();
            record("crash, ms beyond the lease", fleet.millisToLastStart(crashed + SHORT_LEASE.toNanos()));
            record("crash, commits including fences", fleet.traffic.commits.doubleValue());
            Fleet.await(() -> view.owners().size() == count);
            record("observer, requests", (double) observed.total());
        }
    }

    /** Counts for one lease, which has three renewal intervals. */
    private void measureIdleTraffic(Traffic traffic) {
        long renewalsBefore = traffic.renewals.get();
        long othersBefore = traffic.commits.get() + traffic.reads.get();
        long end = System.nanoTime() + SHORT_LEASE.toNanos();
        Fleet.await(() -> System.nanoTime() - end >= 0);
        record("idle group, renewals per interval", (traffic.renewals.get() - renewalsBefore) / 3.0);
        record("idle group, other requests", (double) (traffic.commits.get() + traffic.reads.get() - othersBefore));
    }

    private Fleet balanced(int shards, ShardOptions options) {
        Fleet fleet = new Fleet(connections, shards, options);
        fleet.add(members);
        fleet.awaitBalance();
        return fleet;
    }

    private void record(String name, double value) {
        figures.computeIfAbsent(name, key -> new ArrayList<>()).add(value);
    }
}
