package io.distsync.soak;

import io.distsync.SyncMap;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.ShardOwner;
import io.distsync.shard.SyncShards;
import io.distsync.soak.Holders.Holder;
import io.distsync.soak.Worker.Action;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** A member of a shard group, which writes with the fences of its shards. */
final class ShardRecipe implements Recipe {

    static final int SHARDS = 12;

    private final RunContext context;
    private final Node node;
    private final SyncMap<Long> offsets;
    private final SyncShards shards;
    private final ShardGroup group;
    private int weight = 1;

    ShardRecipe(RunContext context, Node node) {
        this.context = context;
        this.node = node;
        offsets = node.service().map(Names.OFFSETS);
        shards = SyncShards.builder(node.service()).owner(node.toString()).build();
        ShardOptions options = ShardOptions.defaults()
                .withLease(Node.LEASE)
                .withSettleTime(Duration.ofSeconds(1))
                .withFencedTopics(Names.OFFSETS);
        group = shards.join("soak-group", SHARDS, options, new ShardListener() {
            @Override
            public void started(Shard shard) {
                context.observations().add("starts of shards");
                // The holder never leaves, because a stopped shard must be invalid before the next owner starts.
                context.enter(
                        context.holders("shard " + shard.index(), 1),
                        new Holder(shard::isValid, false, 1),
                        shard.token());
            }
        });
    }

    ShardGroup group() {
        return group;
    }

    void changeWeight() {
        weight = 3 - weight;
        group.setWeight(weight);
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(new Action(
                6,
                () -> context.act("work on a shard", () -> {
                    boolean unused = group.runIfOwned("tenant-" + random.nextInt(100), this::write);
                })));
    }

    private void write(Shard shard) {
        var outcome = offsets.commit(commit -> shard.fence(commit).add("shard-" + shard.index(), 1));
        context.observations().add("fenced writes of shards");
        if (!outcome.isCommitted() && shard.isValid()) {
            context.violations().report(node + ": the fence of the valid shard " + shard.index() + " was rejected");
        }
    }

    @Override
    public void checkWhileIdle() {
        node.eventually("sees an owner for each shard, and works on its share", () -> {
            List<ShardOwner> owners = group.owners();
            long own = owners.stream()
                    .filter(owner -> owner.name().equals(node.toString()))
                    .count();
            return owners.size() == SHARDS
                    && own >= SHARDS / (Plan.NODES + 1)
                    && group.owned().stream().filter(Shard::isActive).count() == own;
        });
    }

    @Override
    public void close() {
        shards.close();
    }
}
