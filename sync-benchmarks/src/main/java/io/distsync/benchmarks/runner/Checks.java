package io.distsync.benchmarks.runner;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Assertions that fail a comparison with an {@link IllegalStateException}. */
public final class Checks {

    /** The longest wait for a server or a result. It allows for a busy machine. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Checks() {}

    /** Fails unless the described condition holds. */
    public static void require(String what, boolean holds) {
        if (!holds) {
            throw new IllegalStateException("Check failed: " + what);
        }
    }

    /** Fails unless the described number has the expected value. */
    public static void requireEqual(String what, long found, long expected) {
        if (found != expected) {
            throw new IllegalStateException("Check failed: " + what + " is " + found + ", expected " + expected);
        }
    }

    /** Waits until the described condition holds, and fails after {@link #TIMEOUT}. */
    public static void eventually(String what, BooleanSupplier condition) {
        eventually(what, TIMEOUT, condition);
    }

    /** Waits until the described condition holds, and fails after the timeout. */
    public static void eventually(String what, Duration timeout, BooleanSupplier condition) {
        long end = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            require(what, System.nanoTime() - end < 0);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    /** Lets the given time pass. */
    public static void pause(Duration duration) {
        var unused = unchecked(() -> {
            TimeUnit.NANOSECONDS.sleep(duration.toNanos());
            return duration;
        });
    }

    /** Returns the result of the call, and fails if the call throws an exception. */
    public static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
