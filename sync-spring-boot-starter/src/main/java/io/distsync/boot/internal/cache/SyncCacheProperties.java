package io.distsync.boot.internal.cache;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.FeedLossPolicy;
import io.distsync.cache.SyncCaches;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for near caches.
 *
 * @param enabled Whether Spring's cache abstraction uses near caches. Defaults to true, unless Spring Boot's cache
 *     module is on the class path.
 * @param transactionAware Whether writes to a cache wait for the commit of the current transaction.
 * @param trustedPackages Packages whose classes a stored value may name, in addition to those of the application.
 * @param caches Options by cache name. They override the defaults.
 */
@ConfigurationProperties("sync.cache")
public record SyncCacheProperties(
        @Nullable Boolean enabled,
        @DefaultValue("true") boolean transactionAware,
        @DefaultValue List<String> trustedPackages,
        @DefaultValue Options defaults,
        @DefaultValue Map<String, Options> caches,
        @DefaultValue Redis redis) {

    public SyncCacheProperties {
        CacheOptions common = defaults.applyTo(CacheOptions.defaults(), "sync.cache.defaults.");
        caches.forEach((name, own) -> own.applyTo(common, "sync.cache.caches." + name + "."));
        for (String name : trustedPackages) {
            if (!name.matches("\\p{javaJavaIdentifierPart}+(\\.\\p{javaJavaIdentifierPart}+)*")) {
                throw new InvalidSyncPropertyException(
                        "sync.cache.trusted-packages", name, "must list package names without wildcards");
            }
        }
    }

    /** Returns the configured options of a cache, for example to pass them to {@link SyncCaches}. */
    public CacheOptions options(String name) {
        return options(name, key -> true);
    }

    /** Spring Boot drops most punctuation from a key without brackets, and an environment variable has neither case nor dashes. */
    CacheOptions options(String name, Predicate<String> isFreeKey) {
        CacheOptions common = defaults.applyTo(CacheOptions.defaults(), "sync.cache.defaults.");
        String bound = name.replaceAll("[^\\p{Alnum}_-]", "");
        return Stream.of(name, bound, bound.replaceAll("[_-]", "").toLowerCase(Locale.ROOT))
                .filter(key -> caches.containsKey(key) && (key.equals(name) || isFreeKey.test(key)))
                .findFirst()
                .map(key -> Objects.requireNonNull(caches.get(key)).applyTo(common, "sync.cache.caches." + key + "."))
                .orElse(common);
    }

    /** Returns these properties with another default time to live. */
    SyncCacheProperties withTimeToLive(Duration value) {
        Options old = defaults;
        Options changed = new Options(
                value,
                old.jitter,
                old.maximumSize,
                old.maxStale,
                old.negativeTimeToLive,
                old.refreshAhead,
                old.staleIfError,
                old.softTimeout,
                old.hardTimeout,
                old.loadWait,
                old.reloadInterval,
                old.settlingTime,
                old.settlingTimeToLive,
                old.maxValueSize,
                old.feedLossPolicy,
                old.copyValues);
        return new SyncCacheProperties(enabled, transactionAware, trustedPackages, changed, caches, redis);
    }

    /**
     * A separate Redis for the caches.
     *
     * @param url URL of a separate Redis for the caches, with the scheme redis, rediss or redis-sentinel.
     * @param connectionFactory Name of a LettuceConnectionFactory bean for a separate Redis, instead of the URL.
     * @param sharded Whether the one address of the separate Redis leads to several shards. Requires
     *     sync.cache.redis.allow-undetected-failovers.
     * @param allowUndetectedFailovers Whether to accept a separate Redis that hides its restarts and failovers. If it loses
     *     writes, an evicted entry can then return.
     */
    public record Redis(
            @Nullable String url,
            @Nullable String connectionFactory,
            @DefaultValue("false") boolean sharded,
            @DefaultValue("false") boolean allowUndetectedFailovers) {

        /** Rejects invalid values with an {@link InvalidSyncPropertyException}. */
        public Redis {
            if (sharded && !allowUndetectedFailovers) {
                throw new InvalidSyncPropertyException(
                        "sync.cache.redis.allow-undetected-failovers",
                        "false",
                        "must be true with sync.cache.redis.sharded (one address hides the failovers of its shards;"
                                + " if a shard loses writes, an evicted entry can return)");
            }
        }

        /** Omits the URL, which may contain a password. */
        @Override
        public String toString() {
            return "Redis[connectionFactory=" + connectionFactory + "]";
        }
    }

    /**
     * The options of a cache. An option that is not set keeps its default.
     *
     * @param timeToLive Lifetime of an entry.
     * @param jitter Largest fraction by which a lifetime is randomly shortened.
     * @param maximumSize Number of entries in the memory of each node.
     * @param maxStale Time for which a disconnected node may serve a value from memory.
     * @param negativeTimeToLive Lifetime of a null value; 0 disables negative entries.
     * @param refreshAhead Fraction of the lifetime after which a read reloads in the background; 0 disables it.
     * @param staleIfError Time for which an expired value may replace a failed or slow load.
     * @param softTimeout Longest wait for a load if stale-if-error provides a value; 0 disables it.
     * @param hardTimeout Longest wait for any load; 0 disables it.
     * @param loadWait Longest wait for another caller's load that shows no progress.
     * @param reloadInterval Minimum time between the loads of a constantly evicted key on one node.
     * @param settlingTime Time after an eviction in which a load may still read the old row.
     * @param settlingTimeToLive Longest lifetime of a value that is loaded during the settling time.
     * @param maxValueSize Largest encoded value in Redis; a larger value stays in memory only.
     * @param feedLossPolicy Behaviour of reads while the node receives no invalidations: bypass-memory,
     *     serve-stale or fail.
     * @param copyValues Whether each read returns a new copy, so that callers may modify cached values. By default,
     *     only mutable values are copied.
     */
    public record Options(
            @Nullable Duration timeToLive,
            @Nullable Double jitter,
            @Nullable Long maximumSize,
            @Nullable Duration maxStale,
            @Nullable Duration negativeTimeToLive,
            @Nullable Double refreshAhead,
            @Nullable Duration staleIfError,
            @Nullable Duration softTimeout,
            @Nullable Duration hardTimeout,
            @Nullable Duration loadWait,
            @Nullable Duration reloadInterval,
            @Nullable Duration settlingTime,
            @Nullable Duration settlingTimeToLive,
            @Nullable DataSize maxValueSize,
            @Nullable FeedLossPolicy feedLossPolicy,
            @Nullable Boolean copyValues) {

        private CacheOptions applyTo(CacheOptions inherited, String prefix) {
            return new Overrides(inherited, prefix)
                    .set("time-to-live", timeToLive, CacheOptions::withTimeToLive)
                    .set("jitter", jitter, CacheOptions::withJitter)
                    .set("maximum-size", maximumSize, CacheOptions::withMaximumSize)
                    .set("max-stale", maxStale, CacheOptions::withMaxStale)
                    .set("negative-time-to-live", negativeTimeToLive, CacheOptions::withNegativeTimeToLive)
                    .set("refresh-ahead", refreshAhead, CacheOptions::withRefreshAhead)
                    .set("stale-if-error", staleIfError, CacheOptions::withStaleIfError)
                    .set("soft-timeout", softTimeout, CacheOptions::withSoftTimeout)
                    .set("hard-timeout", hardTimeout, CacheOptions::withHardTimeout)
                    .set("load-wait", loadWait, CacheOptions::withLoadWait)
                    .set("reload-interval", reloadInterval, CacheOptions::withReloadInterval)
                    .set("settling-time", settlingTime, CacheOptions::withSettlingTime)
                    .set("settling-time-to-live", settlingTimeToLive, CacheOptions::withSettlingTimeToLive)
                    .set("max-value-size", maxValueSize, Options::withMaxValueSize)
                    .set("feed-loss-policy", feedLossPolicy, CacheOptions::withFeedLossPolicy)
                    .set("copy-values", copyValues, CacheOptions::withCopyValues)
                    .options();
        }

        private static CacheOptions withMaxValueSize(CacheOptions options, DataSize size) {
            return options.withMaxValueBytes((int) Math.max(0, Math.min(size.toBytes(), Integer.MAX_VALUE)));
        }
    }

    /** Applies properties to options, and names the property if the options reject its value. */
    private record Overrides(CacheOptions options, String prefix) {

        <T> Overrides set(String name, @Nullable T value, BiFunction<CacheOptions, T, CacheOptions> setter) {
            if (value == null) {
                return this;
            }
            try {
                return new Overrides(setter.apply(options, value), prefix);
            } catch (IllegalArgumentException e) {
                String requirement = String.valueOf(e.getMessage()).replaceFirst("\\w+ (must .*), but is .*", "$1");
                throw new InvalidSyncPropertyException(prefix + name, value, requirement);
            }
        }
    }
}
