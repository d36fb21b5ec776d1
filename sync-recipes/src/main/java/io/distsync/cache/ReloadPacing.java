package io.distsync.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.backend.CacheStore.Address;
import java.time.Duration;

/** Limits the loads of constantly evicted keys, for all caches of a node. This class is thread-safe. */
final class ReloadPacing {

    private static final int MAX_PACED_KEYS = 50_000;

    private final Cache<Address, Backlog> backlogs = Caffeine.newBuilder()
            .maximumSize(MAX_PACED_KEYS)
            .executor(Runnable::run)
            .build();

    /** The time at which the recent loads of a settling key would end at one per interval, and their last token. */
    private record Backlog(long endNanos, long token) {}

    /** Returns the time that the next load of the key has to wait. */
    Duration delay(Address key, CacheOptions options, long nowNanos) {
        Backlog backlog = backlogs.getIfPresent(key);
        return backlog == null ? Duration.ZERO : CacheRules.reloadDelay(options, backlog.endNanos() - nowNanos);
    }

    /** Counts each token once, so that only evictions cause delays. */
    void countLoad(Address key, long token, CacheOptions options, long nowNanos) {
        long interval = options.reloadInterval().toNanos();
        backlogs.asMap()
                .merge(
                        key,
                        new Backlog(nowNanos + interval, token),
                        (last, first) -> last.token() == token
                                ? last
                                : new Backlog(Math.max(last.endNanos(), nowNanos) + interval, token));
    }
}
