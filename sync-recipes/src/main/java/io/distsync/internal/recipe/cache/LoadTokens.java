package io.distsync.internal.recipe.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.Claim;
import io.distsync.backend.CacheStore.Fill;
import io.distsync.backend.CacheStore.Reply;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The tokens, settling times and position of a {@link TopicCacheStore}. {@link CacheStore} defines the rules. */
final class LoadTokens {

    /* Threads. The monitor guards all state. No method calls other code. */

    private final TimeSource time;
    private final Cache<Address, Token> tokens;
    /** The settling keys, each with the time after which it leaves this table. An empty id stands for a whole cache. */
    private final Cache<Address, Duration> settling;

    private long position;

    LoadTokens(TimeSource time) {
        this.time = time;
        tokens = expiring(time, token -> token.lifetime);
        settling = expiring(time, Function.identity());
    }

    private static <V> Cache<Address, V> expiring(TimeSource time, Function<V, Duration> lifetime) {
        return Caffeine.newBuilder()
                .ticker(time::nanos)
                .executor(Runnable::run)
                .expireAfter(Expiry.<Address, V>writing((key, value) -> lifetime.apply(value)))
                .build();
    }

    synchronized Reply read(Address key, @Nullable Claim claim) {
        if (claim == null) {
            return new Reply(position, false);
        }
        long now = time.nanos();
        Token existing = tokens.getIfPresent(key);
        Token token = existing == null ? new Token(claim) : existing;
        boolean granted = existing == null || existing.heldUntilNanos - now <= 0;
        if (granted) {
            if (existing == null || claim.exclusive()) {
                token.heldUntilNanos = now + claim.hold().toNanos();
            }
            tokens.put(key, token);
        }
        boolean settles = settling.getIfPresent(key) != null || settling.getIfPresent(allKeys(key.cache())) != null;
        return new Reply(position, granted, token.id, settles, Duration.ZERO, null);
    }

    synchronized Reply hold(Address key, long id, Duration hold) {
        Token token = tokens.getIfPresent(key);
        if (token != null && token.id == id) {
            token.heldUntilNanos = time.nanos() + hold.toNanos();
        }
        return new Reply(position, false);
    }

    synchronized Reply fill(Address key, Fill fill) {
        Token token = tokens.getIfPresent(key);
        if (token != null && token.id == fill.token()) {
            tokens.invalidate(key);
            return new Reply(position, !token.doomed);
        }
        if (token != null && fill.exclusive()) {
            token.doomed = true;
        }
        return new Reply(position, false);
    }

    /** Returns the position of the eviction. */
    synchronized long evict(List<Address> keys, Duration settlingTime) {
        tokens.invalidateAll(keys);
        if (!settlingTime.isZero()) {
            keys.forEach(key -> settling.put(key, settlingTime));
        }
        return ++position;
    }

    synchronized long clear(String cache, Duration settlingTime) {
        tokens.asMap().keySet().removeIf(key -> key.cache().equals(cache));
        return evict(List.of(allKeys(cache)), settlingTime);
    }

    synchronized void voidAll() {
        tokens.invalidateAll();
    }

    private static Address allKeys(String cache) {
        return new Address(cache, 0, "");
    }

    private static final class Token {

        final long id;
        final Duration lifetime;
        long heldUntilNanos;
        /** Whether the fill will be rejected; see {@link Fill#exclusive()}. */
        boolean doomed;

        Token(Claim claim) {
            id = claim.token();
            lifetime = claim.lifetime();
        }
    }
}
