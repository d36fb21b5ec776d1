package io.distsync.internal.recipe;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for a future of the application. Cancelling it would complete the future at once, while its work may continue. */
public final class ForeignWork {

    private ForeignWork() {}

    /**
     * Returns or throws only when the future is complete.
     *
     * @throws InterruptedException if the thread was interrupted meanwhile, and the work has not thrown an exception
     */
    public static void awaitEnd(Future<?> work) throws InterruptedException, ExecutionException {
        InterruptedException interrupt = null;
        while (true) {
            try {
                work.get();
                break;
            } catch (InterruptedException e) {
                interrupt = e;
            }
        }
        if (interrupt != null) {
            throw interrupt;
        }
    }
}
