package io.distsync.internal.write;

import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a carrier for the next {@link Invitation} of a topic. Pinned threads could otherwise take each carrier as soon as it is free, so that
 * no invited caller ever runs. Thread-safe.
 */
final class SpareCarrier {

    /*
     * A caller that has found a carrier again waits inside a monitor, which pins it. It then wakes the invited thread itself, and parks. The
     * scheduler queues a thread at the carrier that has woken it, so the carrier passes from caller to caller.
     */

    private static final long MIN_WAIT_NANOS = Duration.ofMillis(20).toNanos();
    private static final long MAX_WAIT_NANOS = Duration.ofMillis(200).toNanos();

    /** A commit in flight, a conflict and the turn of another node may precede the invitation. */
    private static final int ROUND_TRIPS = 4;

    private record Offer(Thread thread, CompletableFuture<Runnable> wakeUp) {}

    private final AtomicReference<@Nullable Offer> offer = new AtomicReference<>();

    /** Occupies the carrier of the current thread, unless another caller does so, or until its own call needs it. */
    void keep(BooleanSupplier isNeeded, @Nullable Throttle throttle) {
        Offer own = new Offer(Thread.currentThread(), new CompletableFuture<>());
        if (!offer.compareAndSet(null, own)) {
            return;
        }
        long wait = throttle == null ? 0 : Math.min(ROUND_TRIPS * throttle.commitNanos(), MAX_WAIT_NANOS);
        long deadline = TimeSource.system().nanos() + Math.max(MIN_WAIT_NANOS, wait);
        synchronized (own) {
            while (!own.wakeUp.isDone() && !isNeeded.getAsBoolean() && !own.thread.isInterrupted()) {
                long remaining = deadline - TimeSource.system().nanos();
                if (remaining <= 0) {
                    break;
                }
                LockSupport.parkNanos(this, remaining);
            }
        }
        offer.compareAndSet(own, null);
        own.wakeUp.complete(() -> {});
        own.wakeUp.join().run();
    }

    /** Runs the wake-up of an invited caller on the spare carrier, or at once if there is none. */
    void wake(Runnable wakeUp) {
        Offer current = offer.get() == null ? null : offer.getAndSet(null);
        if (current != null && current.wakeUp.complete(wakeUp)) {
            LockSupport.unpark(current.thread);
        } else {
            wakeUp.run();
        }
    }
}
