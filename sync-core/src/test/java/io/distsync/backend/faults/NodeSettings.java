package io.distsync.backend.faults;

import io.distsync.backend.SyncBackend;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The configuration of a {@link LoadedNodeProcess}. */
record NodeSettings(Map<Setting, String> values) {

    private static final NodeSettings NONE = new NodeSettings(Map.of());

    enum Setting {
        /** The class name of the {@link NodeStore}. */
        STORE,
        JDBC_URL,
        SCHEMA,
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
        RESTORE_FILE,
        /** The directory of the member's certificates. */
        TLS
    }

    static NodeSettings of(Class<? extends NodeStore> store) {
        return NONE.with(Setting.STORE, store.getName());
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

    boolean has(Setting key) {
        return values.containsKey(key);
    }

    NodeStore store() {
        try {
            return Class.forName(get(Setting.STORE))
                    .asSubclass(NodeStore.class)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    SyncBackend openBackend() {
        return store().open(this);
    }

    Codec codec() {
        if (!values.containsKey(Setting.NAMING_STRATEGY)) {
            return Codec.json();
        }
        JacksonCodec codec = JacksonCodec.using(JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build());
        return values.containsKey(Setting.MAPPER_SETTINGS) ? codec.readingOmittedAsNull() : codec;
    }
}
