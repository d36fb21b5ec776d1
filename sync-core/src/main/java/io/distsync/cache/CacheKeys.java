package io.distsync.cache;

import io.distsync.backend.CacheStore.Address;
import io.distsync.cache.internal.key.KeyClasses;
import io.distsync.cache.internal.key.KeyId;
import io.distsync.cache.internal.key.KeyIds;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encodes the keys of one cache, and warns once if their ids may disagree with {@code equals}. */
final class CacheKeys {

    private static final Logger log = LoggerFactory.getLogger(CacheKeys.class);
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");
    private static final Pattern TYPED_NUMBER = Pattern.compile("(Long|Integer)\\((" + NUMBER + ")\\)");

    final KeyClasses classes;

    private final String name;
    private final String storedName;
    private final int stripes;
    private final UnaryOperator<Object> mapper;
    private final LogLimiter logLimiter = new LogLimiter();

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
        Address address = new Address(storedName, KeyIds.stripe(id.text(), stripes), id.text());
        return new CacheKey(key, key.hashCode(), address, id.ambiguous(), id.unstable());
    }

    /** Warns if an eviction finds no entry in memory, although the same number is there as a key of another type. */
    void checkEviction(CacheKey evicted, EntryTable<?> table) {
        checkEviction(evicted.given(), evicted.address(), table);
    }

    /** Checks the eviction of another node, which sends only the id of its key. */
    void checkInvalidation(Address evicted, EntryTable<?> table) {
        Matcher typed = TYPED_NUMBER.matcher(evicted.id());
        if (!typed.matches()) {
            checkEviction(evicted.id(), evicted, table);
        } else if (typed.group(1).equals("Long")) {
            checkEviction(Long.valueOf(typed.group(2)), evicted, table);
        } else {
            checkEviction((int) Long.parseLong(typed.group(2)), evicted, table);
        }
    }

    private void checkEviction(Object key, Address evicted, EntryTable<?> table) {
        if (logLimiter.hasLogged(LogEvent.CACHE_KEY_TYPE_DIFFERS)
                || !isWholeNumber(key)
                || table.knownKey(key) != null) {
            return;
        }
        Long number = Long.valueOf(key.toString());
        for (Object twin : List.of(number, number.intValue(), key.toString())) {
            CacheKey cached = table.knownKey(twin);
            if (cached != null
                    && twin.toString().equals(key.toString())
                    && !cached.address().equals(evicted)
                    && logLimiter.isFirst(LogEvent.CACHE_KEY_TYPE_DIFFERS)) {
                LogEvent.CACHE_KEY_TYPE_DIFFERS
                        .on(log)
                        .log(
                                "An eviction from cache '{}' has a key of type {}, so it misses the entry with the same number of"
                                        + " type {}. If both mean the same entry, use one type for reads and evictions",
                                name,
                                key.getClass().getSimpleName(),
                                twin.getClass().getSimpleName());
            }
        }
    }

    private static boolean isWholeNumber(Object key) {
        return key instanceof Long
                || key instanceof Integer
                || (key instanceof String text && NUMBER.matcher(text).matches());
    }
}
