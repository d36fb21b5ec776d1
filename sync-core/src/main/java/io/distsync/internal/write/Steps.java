package io.distsync.internal.write;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The way in which the state of a topic's writes changes. Each event runs in a <i>step</i>, under the topic's monitor. A step never runs a
 * function or a codec, never waits, and never calls the backend.
 */
interface Steps {

    /** The event of a step that only looks for writes that can proceed. */
    Runnable NOTHING = () -> {};

    /** Runs the event, advances all writes that can advance, and sends what is ready. Not inside a step. */
    void step(Runnable event);

    /** Runs the effect when the current step has released the monitor. Only inside a step. */
    void later(Runnable effect);

    /** Runs a step after the delay. Only inside a step. */
    void after(Duration delay, Runnable event);

    /** A read or a commit that a step has formed. */
    interface Request {

        /** Calls the backend, and returns the event of its reply or failure. The future does not fail. */
        CompletableFuture<Runnable> send();
    }
}
