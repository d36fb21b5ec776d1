package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Blocks a thread inside an update function or a listener until the test opens the gate. */
final class Gate {

    private final CountDownLatch arrived = new CountDownLatch(1);
    private final CountDownLatch open = new CountDownLatch(1);

    /** Blocks until the gate is open. */
    void pass() {
        arrived.countDown();
        await(open, "the gate was never opened");
    }

    /** Waits until a thread has reached the gate. */
    void awaitArrival() {
        await(arrived, "no thread reached the gate");
    }

    boolean isReached() {
        return arrived.getCount() == 0;
    }

    void open() {
        open.countDown();
    }

    private static void await(CountDownLatch latch, String failureMessage) {
        try {
            if (!latch.await(BOUND.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(failureMessage);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(failureMessage, e);
        }
    }
}
