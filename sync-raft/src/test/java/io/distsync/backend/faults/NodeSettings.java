package io.distsync.backend.faults;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The configuration of a {@link LoadedNodeProcess}. A node with a directory runs in Raft mode. */
record NodeSettings(Map<Key, String> values) {

    static final NodeSettings NONE = new NodeSettings(Map.of());

    /** Low enough that members which join or return receive snapshots. */
    static final int SNAPSHOT_THRESHOLD_BYTES = 256 << 10;

    enum Key {
        REDIS_URI,
        /** Set if the URI is the seed of a Redis Cluster. */
        REDIS_CLUSTER,
        PREFIX,
        /** Set if the application's mapper has a naming strategy. */
        NAMING_STRATEGY,
        /** Set for {@code sync.json.mapper-settings=true}. */
        MAPPER_SETTINGS,
        NAME,
        DIRECTORY,
        /** The addresses of the voters by name, as JSON. */
        MEMBERS,
        LISTENER_ADDRESS,
        QUOTA_BYTES,
        DISCARD_LOG_FROM,
        /** The directory of the member's {@link PemBundle}. */
        TLS
    }

    NodeSettings with(Key key, Object value) {
        Map<Key, String> changed = new HashMap<>(values);
        changed.put(key, value.toString());
        return new NodeSettings(changed);
    }

    NodeSettings without(Key key) {
        Map<Key, String> changed = new HashMap<>(values);
        changed.remove(key);
        return new NodeSettings(changed);
    }

    String get(Key key) {
        return Objects.requireNonNull(values.get(key), key.name());
    }

    boolean usesRaft() {
        return values.containsKey(Key.DIRECTORY);
    }

    SyncBackend openBackend() {
        return usesRaft() ? openRaft() : openRedis();
    }

    Codec codec() {
        if (!values.containsKey(Key.NAMING_STRATEGY)) {
            return Codec.json();
        }
        JacksonCodec codec = JacksonCodec.using(JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build());
        return values.containsKey(Key.MAPPER_SETTINGS) ? codec.writingMapperSettings() : codec;
    }

    private SyncBackend openRedis() {
        RedisURI uri = RedisURI.create(get(Key.REDIS_URI));
        RedisSyncBackend.Builder builder = values.containsKey(Key.REDIS_CLUSTER)
                ? RedisSyncBackend.builder(RedisClusterClient.create(uri), uri)
                : RedisSyncBackend.builder(uri);
        return builder.prefix(get(Key.PREFIX)).build();
    }

    /** No signature in this record may name a Raft class, because release 0.1.0 has none. */
    private SyncBackend openRaft() {
        RaftSyncBackend.Builder builder = RaftSyncBackend.builder(Path.of(get(Key.DIRECTORY)))
                .name(get(Key.NAME))
                .members(JsonMapper.shared().readerForMapOf(String.class).readValue(get(Key.MEMBERS)))
                .snapshotThresholdBytes(SNAPSHOT_THRESHOLD_BYTES);
        if (values.containsKey(Key.LISTENER_ADDRESS)) {
            builder.listener(get(Key.LISTENER_ADDRESS));
        }
        if (values.containsKey(Key.QUOTA_BYTES)) {
            builder.quotaBytes(Long.parseLong(get(Key.QUOTA_BYTES)));
        }
        if (values.containsKey(Key.DISCARD_LOG_FROM)) {
            builder.discardLogFrom(Long.parseLong(get(Key.DISCARD_LOG_FROM)));
        }
        if (values.containsKey(Key.TLS)) {
            PemBundle bundle = new PemBundle(Path.of(get(Key.TLS)));
            builder.tls(bundle::keys, bundle::trust);
        }
        return builder.build();
    }
}
