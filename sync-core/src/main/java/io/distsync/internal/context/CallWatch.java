package io.distsync.internal.context;

import io.distsync.TopicOwner;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices a call of an application's listener that does not return. A call reads no clock: a timer samples the calls while there are any. */
public final class CallWatch {

    /** A call that takes this long counts as blocked. */
    public static final Duration LIMIT = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(CallWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final ServiceContext context;
    private final String topic;
    private final String listener;
    private final LongSupplier lag;
    private final boolean isOfApplication;

    /** Counts the starts and the ends of calls, so it is odd during a call. */
    private final AtomicLong events = new AtomicLong();

    private final AtomicBoolean sampling = new AtomicBoolean();
    private volatile long blockedCall;

    // Confined to the timer.
    private long sampled;
    private long sampledNanos;

    /** Creates the watch of one listener. The timer reads its lag. */
    public CallWatch(TopicFormat<?> format, ServiceContext context, String listener, LongSupplier lag) {
        this.isOfApplication = TopicOwner.of(format.topic().name()).isEmpty();
        this.context = context;
        this.topic = format.givenName();
        this.listener = listener;
        this.lag = lag;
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

    /** Describes the listener if its present call has exceeded the limit. */
    public Optional<ListenerActivity.Blocked> blocked() {
        return blockedCall != 0 && blockedCall == events.get()
                ? Optional.of(new ListenerActivity.Blocked(topic, listener, lag.getAsLong()))
                : Optional.empty();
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
            LogEvent.LISTENER_BLOCKED
                    .on(log)
                    .log(
                            "Topic '{}': listener {} has not returned for {}, and is {} commits behind. Take a thread dump to find its call",
                            topic,
                            listener,
                            Text.of(LIMIT),
                            lag.getAsLong());
        }
    }
}
