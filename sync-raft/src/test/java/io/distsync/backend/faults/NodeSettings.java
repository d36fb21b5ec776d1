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
record NodeSettings(Map<Setting, String> values) {

    static final NodeSettings NONE = new NodeSettings(Map.of());

    /** Low enough that members which join or return receive snapshots. */
    static final int SNAPSHOT_THRESHOLD_BYTES = 256 << 10;

    enum Setting {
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

    NodeSettings with(Setting key, Object value) {
        Map<Setting, String> changed = new HashMap<>(values);
        changed.put(key, value.toString());
        return new NodeSettings(changed);
    }

    NodeSettings without(Setting key) {
        Map<Setting, String> changed = new HashMap<>(values);
        changed.remove(key);
        return new NodeSettings(changed);
    }

    String get(Setting key) {
        return Objects.requireNonNull(values.get(key), key.name());
    }

    boolean usesRaft() {
        return values.containsKey(Setting.DIRECTORY);
    }

    SyncBackend openBackend() {
        return usesRaft() ? openRaft() : openRedis();
    }

    Codec codec() {
        if (!values.containsKey(Setting.NAMING_STRATEGY)) {
            return Codec.json();
        }
        JacksonCodec codec = JacksonCodec.using(JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build());
        return values.containsKey(Setting.MAPPER_SETTINGS) ? codec.writingMapperSettings() : codec;
    }

    private SyncBackend openRedis() {
        RedisURI uri = RedisURI.create(get(Setting.REDIS_URI));
        RedisSyncBackend.Builder builder = values.containsKey(Setting.REDIS_CLUSTER)
                ? RedisSyncBackend.builder(RedisClusterClient.create(uri), uri)
                : RedisSyncBackend.builder(uri);
        return builder.prefix(get(Setting.PREFIX)).build();
    }

    /** No signature in this record may name a Raft class, because release 0.1.0 has none. */
    private SyncBackend openRaft() {
        RaftSyncBackend.Builder builder = RaftSyncBackend.builder(Path.of(get(Setting.DIRECTORY)))
                .name(get(Setting.NAME))
                .members(JsonMapper.shared().readerForMapOf(String.class).readValue(get(Setting.MEMBERS)))
                .snapshotThresholdBytes(SNAPSHOT_THRESHOLD_BYTES);
        if (values.containsKey(Setting.LISTENER_ADDRESS)) {
            builder.listener(get(Setting.LISTENER_ADDRESS));
        }
        if (values.containsKey(Setting.QUOTA_BYTES)) {
            builder.quotaBytes(Long.parseLong(get(Setting.QUOTA_BYTES)));
        }
        if (values.containsKey(Setting.DISCARD_LOG_FROM)) {
            builder.discardLogFrom(Long.parseLong(get(Setting.DISCARD_LOG_FROM)));
        }
        if (values.containsKey(Setting.TLS)) {
            PemBundle bundle = new PemBundle(Path.of(get(Setting.TLS)));
            builder.tls(bundle::keys, bundle::trust);
        }
        return builder.build();
    }
}
