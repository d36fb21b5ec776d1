package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs test code on separate threads. */
public final class Together {

    private Together() {}

    /** The work of one thread, which receives its index. */
    public interface Work {
        void run(int thread) throws Exception;
    }

    /** Runs the work on the given number of threads, which start together, and waits for all of them. */
    public static void run(int threads, Work work) {
        CyclicBarrier start = new CyclicBarrier(threads);
        List<Running<Void>> running = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int thread = i;
            running.add(start("together-" + i, () -> {
                start.await();
                work.run(thread);
                return null;
            }));
        }
        running.forEach(Running::result);
    }

    /** Starts a daemon thread that runs the task. */
    static <T> Running<T> start(String name, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return new Running<>(thread, task);
    }

    /** Starts a thread, and waits until it is parked in a write. */
    static <R> Running<R> queue(Callable<R> call) {
        Running<R> caller = start("caller", call);
        eventually().until(() -> {
            StackTraceElement[] stack = caller.thread.getStackTrace();
            return stack.length > 0
                    && stack[0].getMethodName().equals("park")
                    && Arrays.stream(stack)
                            .anyMatch(frame -> frame.getClassName().endsWith(".TopicWrites")
                                    && frame.getMethodName().equals("serve"));
        });
        return caller;
    }

    /** A started thread and its result. */
    record Running<T>(Thread thread, FutureTask<T> task) {

        /** Waits for the thread and returns its result. Fails if the thread threw an exception. */
        T result() {
            try {
                return task.get(BOUND.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                throw new AssertionError("thread " + thread.getName() + " failed: " + e.getCause(), e.getCause());
            } catch (TimeoutException e) {
                AssertionError stuck = new AssertionError("thread " + thread.getName() + " is stuck");
                stuck.setStackTrace(thread.getStackTrace());
                throw stuck;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }

        /** Waits for the thread and returns the exception that it threw. */
        Throwable failure() {
            try {
                T value = task.get(BOUND.toSeconds(), TimeUnit.SECONDS);
                throw new AssertionError("expected a failure, but the result is " + value);
            } catch (ExecutionException e) {
                return Objects.requireNonNull(e.getCause());
            } catch (TimeoutException e) {
                AssertionError stuck = new AssertionError("thread " + thread.getName() + " is stuck");
                stuck.setStackTrace(thread.getStackTrace());
                throw stuck;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }

        void interrupt() {
            thread.interrupt();
        }
    }
}
