package io.distsync.benchmarks.map;

import io.distsync.SyncMap;
import io.distsync.benchmarks.runner.Checks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Starts one commit each millisecond, which replaces a random entry. A slower store lowers the rate. */
final class PacedWriter implements AutoCloseable {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_PENDING = 100;

    private final SyncMap<String> map;
    private final int entries;
    private final Semaphore pending = new Semaphore(MAX_PENDING);
    private final LongAdder acknowledged = new LongAdder();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;

    private PacedWriter(SyncMap<String> map, int entries) {
        this.map = map;
        this.entries = entries;
    }

    /** Returns a writer whose first commit has been acknowledged. */
    static PacedWriter start(SyncMap<String> map, int entries) {
        PacedWriter writer = new PacedWriter(map, entries);
        new Thread(writer::run, "paced-writer").start();
        Checks.eventually("the writer has started", () -> writer.commits() > 0 || writer.ended.isDone());
        return writer;
    }

    /** Returns the number of acknowledged commits. */
    long commits() {
        return acknowledged.sum();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // close() reports a failure
    private void run() {
        try {
            for (long due = System.nanoTime(); !closed; due += INTERVAL_NANOS) {
                LockSupport.parkNanos(due - System.nanoTime());
                pending.acquireUninterruptibly();
                String key = Entries.key(ThreadLocalRandom.current().nextInt(entries));
                String value = Entries.value(due);
                map.commitAsync(commit -> commit.put(key, value)).whenComplete((outcome, failure) -> {
                    if (failure == null) {
                        acknowledged.increment();
                    } else {
                        ended.completeExceptionally(failure);
                    }
                    pending.release();
                });
            }
            pending.acquireUninterruptibly(MAX_PENDING);
            ended.complete(null);
        } catch (RuntimeException e) {
            ended.completeExceptionally(e);
        }
    }

    /** Waits for the pending commits, and throws an exception if any commit has failed. */
    @Override
    public void close() {
        closed = true;
        ended.join();
    }
}
