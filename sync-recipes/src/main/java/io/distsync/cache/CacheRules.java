package io.distsync.cache;

import io.distsync.backend.CacheStore.State;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides how long values may be used. All methods are pure functions. */
final class CacheRules {

    /** The number of loads of one key that {@link CacheOptions#reloadInterval()} does not delay. */
    private static final int RELOAD_BURST = 20;

    private static final Duration MAX_HOLD = Duration.ofMinutes(1);

    private CacheRules() {}

    /**
     * Returns the time to live of a new entry, or zero if the value is not cached.
     *
     * @param random a number from 0 to 1 that chooses the jitter
     */
    static Duration timeToLive(CacheOptions options, @Nullable Object value, double random) {
        if (value instanceof ValueSnapshot.Absent) {
            return Duration.ZERO;
        }
        Duration full = value == null ? min(options.timeToLive(), options.negativeTimeToLive()) : options.timeToLive();
        long millis = full.toMillis();
        return Duration.ofMillis(millis - (long) (millis * options.jitter() * random));
    }

    /**
     * Returns the remaining time to live at which a refresh is due. Even the shortest jittered entry starts above it.
     */
    static Duration refreshWindow(CacheOptions options) {
        double fraction = options.refreshAhead() == 0 ? 0 : (1 - options.refreshAhead()) * (1 - options.jitter());
        return Duration.ofMillis((long) (options.timeToLive().toMillis() * fraction));
    }

    /** Returns whether reads may use memory at all in this state. */
    static boolean usesMemory(CacheOptions options, State state) {
        return state == State.CONNECTED
                || switch (options.feedLossPolicy()) {
                    case BYPASS_MEMORY -> state == State.UNREACHABLE;
                    case SERVE_STALE -> true;
                    case FAIL -> false;
                };
    }

    /** Returns the time until which reads may use the entries that depend on the feed. */
    static long trustedUntilNanos(CacheOptions options, State state, long feedLostAtNanos) {
        if (state == State.CONNECTED) {
            return Long.MAX_VALUE;
        }
        return usesMemory(options, state) && !options.maxStale().isZero()
                ? feedLostAtNanos + options.maxStale().toNanos()
                : Long.MIN_VALUE;
    }

    /**
     * Returns the delay before a load, by the generic cell rate algorithm.
     *
     * @param backlogNanos the time that the recent loads of the key would still take at one load per interval
     */
    static Duration reloadDelay(CacheOptions options, long backlogNanos) {
        Duration delay =
                Duration.ofNanos(backlogNanos).minus(options.reloadInterval().multipliedBy(RELOAD_BURST - 1));
        return delay.isNegative() ? Duration.ZERO : delay;
    }

    /** Returns how long a running loader renews the hold of its token. */
    static Duration maxHold(CacheOptions options) {
        if (options.loadWait().toMillis() == 0) {
            return Duration.ZERO;
        }
        return options.hardTimeout().isZero() ? MAX_HOLD : min(MAX_HOLD, options.hardTimeout());
    }

    static CacheMode mode(State state) {
        return switch (state) {
            case CONNECTED -> CacheMode.NORMAL;
            case FEED_DOWN -> CacheMode.L2_ONLY;
            case UNREACHABLE -> CacheMode.LOCAL_ONLY;
        };
    }

    static Duration min(Duration first, Duration second) {
        return first.compareTo(second) <= 0 ? first : second;
    }
}
