package io.distsync.internal.context;

import io.distsync.TopicOwner;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Notices a call of an application's listener that does not return. A call reads no clock: a timer samples the calls while there are any. */
public final class CallWatch {

    /** A call that takes this long counts as blocked. */
    public static final Duration LIMIT = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final ServiceContext context;
    private final Runnable onBlocked;
    private final boolean isOfApplication;

    /** Counts the starts and the ends of calls, so it is odd during a call. */
    private final AtomicLong events = new AtomicLong();

    private final AtomicBoolean sampling = new AtomicBoolean();
    private volatile long blockedCall;

    // Confined to the timer.
    private long sampled;
    private long sampledNanos;

    /** @param onBlocked runs on the timer, once for each blocked call */
    public CallWatch(TopicFormat<?> format, ServiceContext context, Runnable onBlocked) {
        this.isOfApplication = TopicOwner.of(format.topic().name()).isEmpty();
        this.context = context;
        this.onBlocked = onBlocked;
    }

    /** Marks the start of a call. Calls must not overlap. */
    public void enter() {
        events.set(events.getPlain() + 1);
        ensureSampling();
    }

    /** Marks the end of the call. */
    public void exit() {
        events.setRelease(events.getPlain() + 1);
    }

    /** Returns whether the present call has exceeded the limit. */
    public boolean isBlocked() {
        return blockedCall != 0 && blockedCall == events.get();
    }

    private void ensureSampling() {
        if (isOfApplication && !sampling.get() && sampling.compareAndSet(false, true)) {
            WeakReference<CallWatch> watch = new WeakReference<>(this); // The timer must not keep a closed listener.
            context.timer().schedule(() -> Optional.ofNullable(watch.get()).ifPresent(CallWatch::sample), INTERVAL);
        }
    }

    private void sample() {
        sampling.set(false);
        long call = events.get();
        if (call % 2 == 0) {
            return;
        }
        long nowNanos = context.time().nanos();
        if (call != sampled) {
            sampled = call;
            sampledNanos = nowNanos;
        }
        if (nowNanos - sampledNanos < LIMIT.toNanos()) {
            ensureSampling();
        } else {
            blockedCall = call;
            onBlocked.run();
        }
    }
}
