package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.runner.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** Starts calls at random times, whether or not the earlier ones have ended. The figure is a percentile of their durations. */
final class RandomCalls implements Trial {

    static final int PER_SECOND = 500;

    private final List<Runnable> nodes;
    private final int percentile;
    private final LongConsumer verifier;

    /** All contenders receive the same arrivals. */
    private final Random random = new Random(1);

    private long operations;

    RandomCalls(List<Runnable> nodes, int percentile, LongConsumer verifier) {
        this.nodes = nodes;
        this.percentile = percentile;
        this.verifier = verifier;
    }

    @Override
    public double run(Duration turn) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<CompletableFuture<Long>> calls = new ArrayList<>();
            long start = System.nanoTime();
            for (long due = 0; due <= turn.toNanos(); due += (long) (random.nextExponential() * 1e9 / PER_SECOND)) {
                while (System.nanoTime() - start < due) {
                    LockSupport.parkNanos(start + due - System.nanoTime());
                }
                Runnable call = nodes.get(random.nextInt(nodes.size()));
                calls.add(CompletableFuture.supplyAsync(() -> nanosOf(call), threads));
            }
            operations += calls.size();
            long[] nanos =
                    calls.stream().mapToLong(CompletableFuture::join).sorted().toArray();
            return (double) nanos[nanos.length * percentile / 100];
        } finally {
            threads.shutdown();
        }
    }

    private static long nanosOf(Runnable call) {
        long start = System.nanoTime();
        call.run();
        return System.nanoTime() - start;
    }

    @Override
    public void verify() {
        verifier.accept(operations);
    }
}
