package io.distsync.cache;

import io.distsync.backend.CacheStore.Address;
import io.distsync.internal.log.LogEvent;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encodes the keys of one cache, and warns once if their ids may disagree with {@code equals}. */
final class CacheKeys {

    private static final Logger log = LoggerFactory.getLogger(CacheKeys.class);

    private final String name;
    private final String storedName;
    private final int stripes;
    private final UnaryOperator<Object> mapper;
    private final AtomicBoolean warned = new AtomicBoolean();

    CacheKeys(String name, String storedName, int stripes, UnaryOperator<Object> mapper) {
        this.name = name;
        this.storedName = storedName;
        this.stripes = stripes;
        this.mapper = mapper;
    }

    CacheKey encode(Object key) {
        KeyId id = KeyIds.identify(Objects.requireNonNull(mapper.apply(key), "the key mapper returned null"));
        Class<?> suspect = id.suspect();
        if (suspect != null && !warned.getAndSet(true)) {
            String problem = id.ambiguous()
                    ? "depends on more than its non-transient fields, so its values stay in the memory of this node"
                    : "may accept other values in its fields, so each eviction or put clears the whole cache";
            LogEvent.CACHE_KEY_INEXACT
                    .on(log)
                    .log(
                            "A key of cache '{}' contains a {}, whose equality {}; {}",
                            name,
                            suspect.getName(),
                            problem,
                            KeyIds.REMEDY);
        }
        Address address = new Address(storedName, KeyIds.stripe(id.text(), stripes), id.text());
        return new CacheKey(key, key.hashCode(), address, id.ambiguous(), id.unstable());
    }
}
