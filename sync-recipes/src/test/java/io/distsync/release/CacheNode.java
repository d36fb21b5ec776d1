package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Map.entry;

import io.distsync.SyncService;
import io.distsync.cache.CacheLookup;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Executes the commands for caches. */
final class CacheNode implements CacheCommands {

    /** Nothing expires during a test, so only an invalidation can remove an entry from memory. */
    private static final CacheOptions OPTIONS = CacheOptions.defaults()
            .withTimeToLive(Duration.ofHours(1))
            .withNegativeTimeToLive(Duration.ofHours(1))
            .withSettlingTime(Duration.ZERO);

    private static final Map<String, Object> KEYS = Map.ofEntries(
            entry("string", "user:42"),
            entry("empty string", ""),
            entry("reserved characters", "a(b),100% {tag} Zoë \uD83D\uDE00\n"),
            entry("long string", "x".repeat(500)),
            entry("int", 42),
            entry("long", 42L),
            entry("double", 0.1),
            entry("decimal", new BigDecimal("42.10")),
            entry("boolean", true),
            entry("uuid", new UUID(1, 2)),
            entry("enum", Document.Kind.FINAL),
            entry("local date", LocalDate.parse("2026-12-24")),
            entry("date", Date.from(Instant.parse("2026-12-01T10:15:30.123Z"))),
            entry("locale", Locale.CANADA_FRENCH),
            entry("uri", URI.create("urn:isbn:0451450523")),
            entry("bytes", new byte[] {0, -1}),
            entry("array", new Object[] {"a", 1, null}),
            entry("list", List.of("a", 1)),
            entry("set", Set.of("a", "b", "c")),
            entry("map", Map.of("a", 1, "b", 2)),
            entry("optional", Optional.of("a")),
            entry("record", new Document.Line("a", 1)),
            entry("nested record", Document.of("key", 2)));

    /** A kind of value, with a function that derives a value from a text. */
    private record Kind<V>(String name, Class<V> type, Function<String, @Nullable V> value) {}

    private static final List<Kind<?>> KINDS = List.of(
            new Kind<>("string", String.class, text -> text),
            new Kind<>("long", Long.class, text -> (long) text.hashCode()),
            new Kind<>("bytes", byte[].class, text -> text.getBytes(StandardCharsets.UTF_16)),
            new Kind<>("record", Document.class, text -> Document.of(text, 2)),
            new Kind<>("null", String.class, text -> null));

    /** One kind of key in the cache of one kind of value. */
    private record Slot<V>(String name, SyncCache<Object, V> cache, Object key, Kind<V> kind) {

        String load(int edition) {
            return describe(cache.get(key, absent -> value(edition)));
        }

        String put(int edition) {
            cache.put(key, value(edition));
            return describe(value(edition));
        }

        @Nullable
        String hit() {
            CacheLookup.Hit<V> hit = cache.getEntry(key);
            return hit == null ? null : describe(hit.value());
        }

        private @Nullable V value(int edition) {
            return kind.value().apply(name + " " + edition);
        }

        private static String describe(@Nullable Object value) {
            return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(value);
        }
    }

    private final SyncService service;
    private final Map<String, List<Slot<?>>> slots = new HashMap<>();
    private @Nullable SyncCaches caches;

    CacheNode(SyncService service) {
        this.service = service;
    }

    @Override
    public Map<String, String> loadCaches(String name, int edition) {
        return collect(name, slot -> slot.load(edition));
    }

    @Override
    public Map<String, String> putCaches(String name, int edition) {
        return collect(name, slot -> slot.put(edition));
    }

    @Override
    public Map<String, String> cached(String name) {
        return collect(name, Slot::hit);
    }

    @Override
    public void evictCaches(String name) {
        slots(name).forEach(slot -> slot.cache().evict(slot.key()));
    }

    @Override
    public void clearCaches(String name) {
        slots(name).stream().map(Slot::cache).distinct().forEach(SyncCache::clear);
    }

    @Override
    public long memoryHits(String name) {
        return slots(name).stream()
                .map(Slot::cache)
                .distinct()
                .mapToLong(cache -> cache.statistics().memoryHits())
                .sum();
    }

    private Map<String, String> collect(String name, Function<Slot<?>, @Nullable String> action) {
        Map<String, String> results = new TreeMap<>();
        for (Slot<?> slot : slots(name)) {
            Optional.ofNullable(action.apply(slot)).ifPresent(result -> results.put(slot.name(), result));
        }
        return results;
    }

    private List<Slot<?>> slots(String name) {
        return slots.computeIfAbsent(
                name,
                absent -> KINDS.stream()
                        .flatMap(kind -> open(name, kind).stream())
                        .toList());
    }

    private <V> List<Slot<?>> open(String name, Kind<V> kind) {
        if (caches == null) {
            caches = SyncCaches.using(service);
        }
        SyncCache<Object, V> cache = caches.cache(name + ":" + kind.name(), kind.type(), OPTIONS);
        eventually().until(cache::mode, CacheMode.NORMAL::equals);
        return KEYS.entrySet().stream()
                .<Slot<?>>map(key -> new Slot<>(kind.name() + " by " + key.getKey(), cache, key.getValue(), kind))
                .toList();
    }
}
