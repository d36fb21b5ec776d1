package io.distsync.benchmarks;

import io.distsync.SyncService;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Assertions that verify the outcome of a benchmark. */
public final class Checks {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Checks() {}

    /** Returns the stored counter, or 0 if the state is absent. */
    public static long stored(SyncService service) {
        return service.fetchLatest(AppState.class)
                .map(state -> state.value().counter())
                .orElse(0L);
    }

    public static void require(String what, boolean holds) {
        if (!holds) {
            throw new IllegalStateException("Check failed: " + what);
        }
    }

    public static void requireEqual(String what, long found, long expected) {
        require(what + " is " + found + ", expected " + expected, found == expected);
    }

    public static void eventually(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            require(what, System.nanoTime() < end);
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
    }
}
