package io.distsync.internal.concurrent;

import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The source of the library's ids and jitter. A simulation gives its threads a seeded generator, so that a run can be repeated.
 * All other threads receive the unseeded values of the JDK.
 */
public final class Randomness {

    private static final ThreadLocal<@Nullable RandomGenerator> SEEDED = new ThreadLocal<>();

    private Randomness() {}

    /** Returns the generator of the current thread. The caller must not pass it to another thread. */
    public static RandomGenerator current() {
        RandomGenerator seeded = SEEDED.get();
        return seeded == null ? ThreadLocalRandom.current() : seeded;
    }

    /** Returns a UUID of version 4. It is cryptographically strong unless the thread has a seeded generator. */
    public static UUID uuid() {
        RandomGenerator seeded = SEEDED.get();
        if (seeded == null) {
            return UUID.randomUUID();
        }
        long withVersion = (seeded.nextLong() & ~0xf000L) | 0x4000L;
        long withVariant = (seeded.nextLong() >>> 2) | Long.MIN_VALUE;
        return new UUID(withVersion, withVariant);
    }

    /** Sets the generator of the current thread. {@code null} restores the unseeded values. */
    public static void seed(@Nullable RandomGenerator generator) {
        SEEDED.set(generator);
    }
}
