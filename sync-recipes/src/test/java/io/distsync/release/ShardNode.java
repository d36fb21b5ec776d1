package io.distsync.release;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.lease.FencingToken;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.ShardView;
import io.distsync.shard.StopReason;
import io.distsync.shard.SyncShards;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Executes the commands for shards. */
final class ShardNode implements ShardCommands {

    private final SyncService service;
    private final SyncShards shards;
    private final Map<String, ShardGroup> groups = new HashMap<>();
    private final Map<String, Recorder> recorders = new HashMap<>();
    private final Map<String, ShardView> observed = new HashMap<>();

    ShardNode(String owner, SyncService service) {
        this.service = service;
        shards = SyncShards.builder(service).owner(owner).build();
    }

    @Override
    public void joinGroup(String group, Duration lease) {
        ShardOptions options = ShardOptions.defaults()
                .withLease(lease)
                .withSettleTime(Duration.ZERO)
                .withFencedTopics(fenced(group));
        recorders.put(group, new Recorder());
        groups.put(group, shards.join(group, SHARDS, options, recorders.get(group)));
    }

    @Override
    public void leaveGroup(String group) {
        groups.remove(group).close();
    }

    @Override
    public void setWeight(String group, int weight) {
        groups.get(group).setWeight(weight);
    }

    @Override
    public Map<Integer, FencingToken> runningShards(String group) {
        return Map.copyOf(recorders.get(group).running);
    }

    @Override
    public List<Owner> shardOwners(String group) {
        return observed.computeIfAbsent(group, shards::observe).owners().stream()
                .map(owner -> new Owner(owner.shard(), owner.name(), owner.token()))
                .toList();
    }

    @Override
    public boolean writeAsOwner(String group, int shard) {
        Shard latest = recorders.get(group).latest.get(shard);
        return service.map(fenced(group))
                .commit(commit -> latest.fence(commit).add("writes", 1))
                .isCommitted();
    }

    @Override
    public int shardOf(String key, int count) {
        return SyncShards.shardOf(key, count);
    }

    private static Topic<Long> fenced(String group) {
        return TopicNode.numbers("work:" + group);
    }

    private static final class Recorder implements ShardListener {

        final Map<Integer, FencingToken> running = new ConcurrentHashMap<>();
        final Map<Integer, Shard> latest = new ConcurrentHashMap<>();

        @Override
        public void started(Shard shard) {
            latest.put(shard.index(), shard);
            running.put(shard.index(), shard.token());
        }

        @Override
        public void stopped(Shard shard, StopReason reason) {
            running.remove(shard.index(), shard.token());
        }
    }
}
