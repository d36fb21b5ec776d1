package io.distsync.job;

import io.distsync.CommitBuilder;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Assigns shards to simulated nodes at random, with the guarantees of a shard group. A shard has no owner for a while. */
final class SimulatedShards {

    private static final int INTERVAL_MILLIS = 100;
    private static final int STOP_TIMEOUT_MILLIS = 1_000;

    private final Simulation world;
    private final int count;
    private final Map<Integer, Ownership> owners = new TreeMap<>();

    SimulatedShards(Simulation world, int count) {
        this.world = world;
        this.count = count;
        world.after(0, this::rebalance);
    }

    /** Returns a group with the two methods that jobs call. */
    ShardGroup groupOf(SimulatedNode node) {
        return (ShardGroup) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ShardGroup.class},
                (group, method, arguments) -> switch (method.getName()) {
                    case "owned" -> owned(node);
                    case "runIfActive" -> ((Ownership) arguments[0]).run((ShardGroup.Task<?>) arguments[1]);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Begins the hand-over of the node's shards. It either waits for their tasks or has already timed out. */
    void handOver(SimulatedNode node) {
        long deadline = world.now() + (world.random.nextBoolean() ? STOP_TIMEOUT_MILLIS : 0);
        owned(node).forEach(shard -> shard.deadline = deadline);
    }

    private List<Ownership> owned(SimulatedNode node) {
        return owners.values().stream()
                .filter(shard -> shard.node == node && shard.isActive())
                .toList();
    }

    private void rebalance() {
        owners.values().removeIf(Ownership::hasEnded);
        for (int index = 0; index < count; index++) {
            SimulatedNode node = world.anyNode();
            if (!owners.containsKey(index) && node.process.isRunning() && world.random.nextInt(5) == 0) {
                owners.put(index, new Ownership(index, node));
            }
        }
        world.after(INTERVAL_MILLIS, this::rebalance);
    }

    private final class Ownership implements Shard {

        private final int index;
        private final SimulatedNode node;
        private long deadline = Long.MAX_VALUE;
        private int tasks;

        Ownership(int index, SimulatedNode node) {
            this.index = index;
            this.node = node;
        }

        boolean run(ShardGroup.Task<?> task) throws Throwable {
            if (!isActive()) {
                return false;
            }
            tasks++;
            try {
                task.run(this);
                return true;
            } finally {
                tasks--;
            }
        }

        boolean hasEnded() {
            return !node.process.isRunning() || !isValid() || (!isActive() && tasks == 0);
        }

        @Override
        public boolean isActive() {
            return deadline == Long.MAX_VALUE && isValid();
        }

        @Override
        public boolean isValid() {
            return owners.get(index) == this && world.now() < deadline;
        }

        @Override
        public Fence fence() {
            throw new UnsupportedOperationException();
        }

        @Override
        public int index() {
            return index;
        }

        @Override
        public int count() {
            return count;
        }

        @Override
        public String group() {
            return "simulated";
        }

        @Override
        public FencingToken token() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Duration remaining() {
            throw new UnsupportedOperationException();
        }

        @Override
        public <V> CommitBuilder<V> fence(CommitBuilder<V> commit) {
            throw new UnsupportedOperationException();
        }
    }
}
