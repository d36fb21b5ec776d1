package io.distsync.benchmarks.shard;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.benchmarks.shard.CountingBackend.Traffic;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The members of one group in this JVM. Each has its own service and connection, and fences one topic. */
final class Fleet implements ShardListener, AutoCloseable {

    /* Threads. One thread controls the fleet. Callback threads record starts in atomic fields. */

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final Traffic traffic = new Traffic();
    final AtomicLong starts = new AtomicLong();

    private final String name = UUID.randomUUID().toString();
    private final Queue<SyncBackend> connections;
    private final int count;
    private final ShardOptions options;
    private final Queue<Node> nodes = new ArrayDeque<>();
    private final Map<Integer, Shard> owners = new ConcurrentHashMap<>();
    private final AtomicLong lastStartNanos = new AtomicLong(Long.MIN_VALUE);
    private volatile boolean overlapped;

    private record Node(SyncBackend connection, SyncService service, SyncShards shards, ShardGroup group) {}

    /** @param connections the idle connections, which members borrow */
    Fleet(Queue<SyncBackend> connections, int count, ShardOptions options) {
        this.connections = connections;
        this.count = count;
        this.options = options.withFencedTopics(Topic.of(name, String.class));
    }

    String name() {
        return name;
    }

    @Override
    public void started(Shard shard) {
        Shard previous = owners.put(shard.index(), shard);
        if (previous != null && previous.isValid() && shard.isValid()) {
            overlapped = true;
        }
        lastStartNanos.accumulateAndGet(System.nanoTime(), Math::max);
        starts.incrementAndGet();
    }

    void add(int members) {
        for (int i = 0; i < members; i++) {
            SyncBackend connection = connections.remove();
            SyncService service = SyncService.using(new CountingBackend(connection, traffic));
            SyncShards shards = SyncShards.using(service);
            nodes.add(new Node(connection, service, shards, shards.join(name, count, options, this)));
        }
        await(() -> nodes.stream().allMatch(node -> node.group().status().members() == nodes.size()));
    }

    /** Closes the oldest member. */
    void remove() {
        Node node = nodes.remove();
        node.shards().close();
        node.service().close();
        connections.add(node.connection());
    }

    /** Ends the oldest member without a further request, right after a renewal. Returns the time of the crash. */
    long crash() {
        ShardGroup group = nodes.element().group();
        Duration fresh = options.lease().multipliedBy(97).dividedBy(100);
        await(() -> group.owned().stream().anyMatch(shard -> shard.remaining().compareTo(fresh) > 0));
        long now = System.nanoTime();
        nodes.element().service().close();
        remove();
        return now;
    }

    void awaitAllOwned() {
        await(() -> nodes.stream().mapToInt(node -> node.group().owned().size()).sum() == count);
    }

    void awaitBalance() {
        await(() -> {
            var shares =
                    nodes.stream().mapToInt(node -> node.group().owned().size()).summaryStatistics();
            return shares.getSum() == count && shares.getMax() - shares.getMin() <= 1;
        });
    }

    double millisToLastStart(long sinceNanos) {
        return (lastStartNanos.get() - sinceNanos) / 1e6;
    }

    static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("the group did not reach the expected state within " + TIMEOUT);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.group().setWeight(0));
        while (!nodes.isEmpty()) {
            remove();
        }
        if (overlapped) {
            throw new IllegalStateException("a shard had two valid owners");
        }
    }
}
