package io.distsync.soak;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Repeats an action with a fixed delay until closed. */
final class PeriodicTask implements AutoCloseable {

    /* Threads. The action runs on a dedicated thread. close() waits for a running action and never interrupts it. */

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    PeriodicTask(String name, Duration pause, Violations violations, RunContext.Step action) {
        thread = new Thread(
                () -> {
                    try {
                        while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                            action.run();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } catch (RuntimeException | Error e) {
                        violations.report(name, e);
                    }
                },
                "soak-" + name);
        thread.start();
    }

    /** Starts no further action, but does not wait. */
    void stop() {
        closed.countDown();
    }

    @Override
    public void close() {
        stop();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
