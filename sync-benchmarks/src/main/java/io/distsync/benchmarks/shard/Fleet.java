package io.distsync.benchmarks.shard;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.redis.RedisServer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The members of one shard group in this JVM. Each member has its own service and connections, and fences one topic. */
final class Fleet implements ShardListener {

    /* Threads. One thread controls the members. Callback threads record the starts of shards. */

    private static final String GROUP = "orders";
    private static final ShardOptions OPTIONS =
            ShardOptions.defaults().withSettleTime(Duration.ZERO).withFencedTopics(Topic.of(GROUP, String.class));

    private final int shards;
    private final Queue<Member> members = new ArrayDeque<>();
    private final Map<Integer, Shard> owners = new ConcurrentHashMap<>();
    private final AtomicLong lastStartNanos = new AtomicLong(Long.MIN_VALUE);
    private volatile boolean overlapped;

    private record Member(SyncService service, SyncShards shards, ShardGroup group) {}

    Fleet(Fixture fixture, int size, int shards) {
        this.shards = shards;
        RedisServer redis = fixture.startRedis();
        List<SyncService> services = Stream.generate(() -> fixture.service(fixture.backend(redis)))
                .limit(size)
                .toList();
        fixture.onClose(this::leaveAll);
        services.forEach(this::join);
        awaitBalance();
    }

    @Override
    public void started(Shard shard) {
        lastStartNanos.accumulateAndGet(System.nanoTime(), Math::max);
        Shard previous = owners.put(shard.index(), shard);
        if (previous != null && previous.isValid() && shard.isValid()) {
            overlapped = true;
        }
    }

    /** Returns the nanoseconds from closing the member until its last shard has started elsewhere. */
    long restartOldestMember() {
        Member oldest = members.remove();
        long start = System.nanoTime();
        oldest.shards().close();
        awaitBalance();
        long nanos = lastStartNanos.get() - start;
        join(oldest.service());
        awaitBalance();
        return nanos;
    }

    void verify() {
        Checks.require("no shard has two valid owners", !overlapped);
    }

    private void join(SyncService service) {
        SyncShards node = SyncShards.using(service);
        members.add(new Member(service, node, node.join(GROUP, shards, OPTIONS, this)));
    }

    private void awaitBalance() {
        Checks.eventually("every shard has started and the shares are even", () -> {
            var shares = members.stream()
                    .mapToInt(member -> member.group().owned().size())
                    .summaryStatistics();
            return shares.getSum() == shards
                    && shares.getMax() - shares.getMin() <= 1
                    && owners.values().stream().filter(Shard::isValid).count() == shards;
        });
    }

    /** A weight of zero keeps the last members from taking over all shards. */
    private void leaveAll() {
        members.forEach(member -> member.group().setWeight(0));
        members.forEach(member -> member.shards().close());
    }
}
