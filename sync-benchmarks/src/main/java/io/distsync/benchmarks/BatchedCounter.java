package io.distsync.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;

/**
 * The cost of blocking callers that share commits, without functions, encoding or a log. Callers park, and one thread
 * counts them and wakes them.
 */
final class BatchedCounter implements SharedState {

    private final BlockingQueue<CompletableFuture<Long>> waiting = new LinkedBlockingQueue<>();
    private final Thread combiner = new Thread(this::combine, "batched-counter");
    private final LongUnaryOperator addAndGet;
    private final Runnable cleanup;

    private BatchedCounter(LongUnaryOperator addAndGet, Runnable cleanup) {
        this.addAndGet = addAndGet;
        this.cleanup = cleanup;
        combiner.start();
    }

    static BatchedCounter inMemory() {
        return new BatchedCounter(new AtomicLong()::addAndGet, () -> {});
    }

    static BatchedCounter on(String uri) {
        RedisClient client = RedisClient.create(uri);
        RedisCommands<String, String> redis = client.connect().sync();
        return new BatchedCounter(amount -> redis.incrby("batched", amount), client::shutdown);
    }

    @Override
    public void increment() {
        CompletableFuture<Long> total = new CompletableFuture<>();
        waiting.add(total);
        total.join();
    }

    private void combine() {
        try {
            while (true) {
                List<CompletableFuture<Long>> batch = new ArrayList<>();
                batch.add(waiting.take());
                waiting.drainTo(batch);
                commit(batch);
            }
        } catch (InterruptedException e) {
            // close() ends the loop with an interrupt.
        }
    }

    private void commit(List<CompletableFuture<Long>> batch) {
        try {
            Long total = addAndGet.applyAsLong(batch.size());
            batch.forEach(caller -> caller.complete(total));
        } catch (RuntimeException e) {
            batch.forEach(caller -> caller.completeExceptionally(e));
        }
    }

    @Override
    public void check(long updates) {
        Checks.requireEqual("counter", addAndGet.applyAsLong(0), updates);
    }

    @Override
    public void close() {
        combiner.interrupt();
        cleanup.run();
    }
}
