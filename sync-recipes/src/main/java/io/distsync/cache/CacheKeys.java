package io.distsync.cache;

import io.distsync.backend.CacheStore.Address;
import io.distsync.cache.internal.key.KeyClasses;
import io.distsync.cache.internal.key.KeyId;
import io.distsync.cache.internal.key.KeyIds;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encodes the keys of one cache, and warns once if their ids may disagree with {@code equals}. */
final class CacheKeys {

    private static final Logger log = LoggerFactory.getLogger(CacheKeys.class);
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,19}");
    private static final String TEXT = NUMBER + "|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern TWIN =
            Pattern.compile("(?:Long|Integer|Short|Byte|BigInteger|UUID)\\((" + TEXT + ")\\)|" + TEXT);

    final KeyClasses classes;

    private final String name;
    private final String storedName;
    private final int stripes;
    private final UnaryOperator<Object> mapper;
    private final LogLimiter logLimiter = new LogLimiter();
    private volatile boolean joinsTypes;

    CacheKeys(String name, String storedName, int stripes, UnaryOperator<Object> mapper, Disagreements disagreements) {
        this.classes = new KeyClasses(name, disagreements);
        this.name = name;
        this.storedName = storedName;
        this.stripes = stripes;
        this.mapper = mapper;
    }

    CacheKey encode(Object key) {
        KeyId id = KeyIds.identify(Objects.requireNonNull(mapper.apply(key), "the key mapper returned null"));
        classes.onUse(id);
        Class<?> suspect = id.suspect();
        if (suspect != null && logLimiter.isFirst(LogEvent.CACHE_KEY_INEXACT)) {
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
        return new CacheKey(key, key.hashCode(), addressOf(id.text()), id.ambiguous(), id.unstable());
    }

    void joinTypes() {
        joinsTypes = true;
    }

    /** Returns the ids that a write of this id affects. The first one is the same for all of them. */
    List<String> twinsOf(String id) {
        Matcher twin = joinsTypes ? TWIN.matcher(id) : null;
        if (twin == null || !twin.matches()) {
            return List.of(id);
        }
        String text = Objects.requireNonNullElse(twin.group(1), id);
        Stream<String> types = !NUMBER.matcher(text).matches()
                ? Stream.of("UUID")
                : new BigInteger(text).bitLength() < Integer.SIZE ? Stream.of("Long", "Integer") : Stream.of("Long");
        return Stream.of(Stream.of(text), types.map(type -> type + "(" + text + ")"), Stream.of(id))
                .flatMap(ids -> ids)
                .distinct()
                .toList();
    }

    /** Returns the addresses that a write of the key affects. */
    List<Address> affectedBy(CacheKey key) {
        return twinsOf(key.id()).stream().map(this::addressOf).toList();
    }

    private Address addressOf(String id) {
        return new Address(storedName, KeyIds.stripe(id, stripes), id);
    }
}
