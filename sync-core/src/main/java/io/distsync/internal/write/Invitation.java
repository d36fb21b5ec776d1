package io.distsync.internal.write;

import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Offers work to a caller that {@linkplain io.distsync.internal.concurrent.Carriers may find no carrier}. Thread-safe. */
final class Invitation {

    private static final Duration LIMIT = Duration.ofMillis(5);

    private final FunctionOperation<?, ?> function;
    private final Runnable onAccept;
    private final Runnable onMiss;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicBoolean isLimited = new AtomicBoolean();
    private volatile Scheduler.@Nullable Cancellable timeout;

    /** Exactly one of the two tasks runs: the first on the caller's thread, or the second on the dispatcher. */
    Invitation(FunctionOperation<?, ?> function, Runnable onAccept, Runnable onMiss) {
        this.function = function;
        this.onAccept = onAccept;
        this.onMiss = onMiss;
    }

    /** Wakes the caller. Without a {@link #limit}, the invitation lasts as long as the call. */
    void send() {
        function.onInvited(this::miss);
        function.client().spareCarrier().wake(() -> function.suggestToCaller(this::accept));
        if (function.isDone()) {
            miss();
        }
    }

    void limit() {
        if (!isOver.get() && isLimited.compareAndSet(false, true)) {
            timeout = function.client().context().timer().schedule(this::miss, LIMIT);
        }
    }

    private void accept() {
        if (isOver.compareAndSet(false, true)) {
            Scheduler.Cancellable pending = timeout;
            if (pending != null) {
                pending.cancel();
            }
            onAccept.run();
        }
    }

    /** Withdraws the invitation, unless the caller has accepted it. */
    void miss() {
        if (isOver.compareAndSet(false, true)) {
            function.client().context().dispatcher().execute(onMiss);
        }
    }
}
