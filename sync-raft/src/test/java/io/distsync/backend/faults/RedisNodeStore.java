package io.distsync.backend.faults;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.backend.redis.RedisSyncBackend;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;

/** Runs a node of the operations suite in Redis mode. */
final class RedisNodeStore implements NodeStore {

    @Override
    public SyncBackend open(NodeSettings settings) {
        RedisURI uri = RedisURI.create(settings.get(Setting.REDIS_URI));
        RedisSyncBackend.Builder builder = settings.has(Setting.REDIS_CLUSTER)
                ? RedisSyncBackend.builder(RedisClusterClient.create(uri), uri)
                : RedisSyncBackend.builder(uri);
        return builder.prefix(settings.get(Setting.PREFIX)).build();
    }
}
