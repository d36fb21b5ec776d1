package io.distsync.backend;

import static io.distsync.testsupport.wait.Waits.BOUND;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The worker threads of a test case. They start together, and a failure in any worker fails the case. */
final class Workers implements AutoCloseable {

    /** The work to run. It receives the index of the worker or of the repetition. */
    @FunctionalInterface
    interface Task {
        void run(int worker) throws Exception;
    }

    /** Without a limit, an in-memory writer can outrun the readers and fill the heap. */
    private static final int MAX_REPETITIONS = 10_000;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final List<FutureTask<Void>> tasks = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** Starts {@code count} workers that run the same task. */
    static Workers start(int count, Task task) {
        Workers workers = new Workers();
        CyclicBarrier together = new CyclicBarrier(count);
        for (int i = 0; i < count; i++) {
            int worker = i;
            FutureTask<Void> future = new FutureTask<>(() -> {
                together.await(BOUND.toMillis(), TimeUnit.MILLISECONDS);
                task.run(worker);
                return null;
            });
            workers.tasks.add(future);
            workers.threads.add(new Thread(future, "case-worker-" + i));
        }
        workers.threads.forEach(Thread::start);
        return workers;
    }

    /** Starts one worker that repeats the step with an increasing index until it is stopped or reaches the limit. */
    static Workers repeat(Task step) {
        Workers workers = new Workers();
        FutureTask<Void> future = new FutureTask<>(() -> {
            for (int i = 0; i < MAX_REPETITIONS && !workers.stopped.get(); i++) {
                step.run(i);
            }
            return null;
        });
        workers.tasks.add(future);
        Thread thread = new Thread(future, "case-worker");
        workers.threads.add(thread);
        thread.start();
        return workers;
    }

    /** Waits until all workers have finished. */
    void join() {
        for (FutureTask<Void> task : tasks) {
            try {
                task.get(BOUND.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            } catch (ExecutionException e) {
                throw new AssertionError("a worker failed", e.getCause());
            } catch (TimeoutException e) {
                throw new AssertionError("a worker did not finish in time", e);
            }
        }
    }

    /** Stops the repetition and waits for the worker. */
    void stop() {
        stopped.set(true);
        join();
    }

    /** Interrupts the workers that are still running after a failed test case. */
    @Override
    public void close() {
        stopped.set(true);
        threads.forEach(Thread::interrupt);
    }
}
