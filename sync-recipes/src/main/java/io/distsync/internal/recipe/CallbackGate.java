package io.distsync.internal.recipe;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Admits the calls to one listener until it is closed. The calls must not overlap. Thread-safe. */
public final class CallbackGate {

    /* Threads. The monitor orders the start of a call with close(), and is not held during the call. */

    private final CompletableFuture<Void> returned = new CompletableFuture<>();
    private @Nullable Thread caller;
    private boolean closed;

    /** Runs the call on the current thread, unless the gate is closed. */
    public void run(Runnable call) {
        if (enter()) {
            try {
                call.run();
            } finally {
                exit();
            }
        }
    }

    private synchronized boolean enter() {
        if (!closed) {
            caller = Thread.currentThread();
        }
        return !closed;
    }

    private synchronized void exit() {
        caller = null;
        if (closed) {
            returned.complete(null);
        }
    }

    /**
     * Refuses all further calls, without waiting.
     *
     * @return the future for {@link RecipeRuntime#awaitCallbacks}. It completes when the running call has returned, and
     *     is already complete if that call is the one that closes the gate
     */
    public synchronized CompletableFuture<Void> close() {
        closed = true;
        return caller == null || caller == Thread.currentThread() ? CompletableFuture.completedFuture(null) : returned;
    }
}
