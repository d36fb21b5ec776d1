package io.distsync.internal.context;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread with open sections of {@link Holders}. Its highest grant stands for all of them. */
public final class Holder {

    /* Threads. Any thread may close a section. Only the holder's own thread calls the other methods, or a combiner for which it waits. */

    private static final Logger log = LoggerFactory.getLogger(Holder.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    /** Less than the default wait for a lock, so that one stalled holder does not make the next caller fail. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(2);

    /** The time in which holders wait. It is not the clock of the service, which may stand still in a test. */
    public interface Clock {

        Clock SYSTEM = new Clock() {};

        default long nanos() {
            return TimeSource.system().nanos();
        }

        /** Returns when the future is done or the time has passed. */
        default void await(CompletableFuture<?> future, long nanos) throws InterruptedException {
            try {
                future.get(nanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException e) {
                // The caller examines the future.
            }
        }
    }

    private final Clock clock;
    private final LogLimiter logLimiter;
    private final AtomicInteger sections = new AtomicInteger();
    private long grant;
    private long maxWaitNanos;

    /** The check for which the thread has waited in vain since its last grant. */
    private @Nullable CompletableFuture<?> overdue;

    Holder(Clock clock, LogLimiter logLimiter) {
        this.clock = clock;
        this.logLimiter = logLimiter;
    }

    void open(long number, Duration timeout) {
        overdue = number > grant ? null : overdue;
        grant = Math.max(grant, number);
        maxWaitNanos = Math.min(timeout.toNanos(), MAX_WAIT.toNanos());
        sections.incrementAndGet();
    }

    void close() {
        sections.decrementAndGet();
    }

    boolean hasSections() {
        return sections.get() > 0;
    }

    public long grant() {
        return grant;
    }

    /** Returns the start of a read that begins now, for {@link ReadFence#pass}. */
    public long nanos() {
        return clock.nanos();
    }

    /** Returns whether a read that began at this time may still wait. */
    public boolean hasTime(long readNanos) {
        return remainingNanos(readNanos) > 0;
    }

    /** Returns how long a read that began at this time may still wait. */
    public long remainingNanos(long readNanos) {
        return maxWaitNanos - (clock.nanos() - readNanos);
    }

    /** Returns whether an outage has already cost this thread its wait, so that it waits for no further copy. */
    boolean isStalled() {
        return overdue != null && !overdue.isDone();
    }

    /** Waits for a check until the limit has passed since the given time. Returns whether the check has ended. */
    boolean await(CompletableFuture<?> check, long sinceNanos) throws InterruptedException {
        long leftNanos = remainingNanos(sinceNanos);
        if (leftNanos > 0) {
            clock.await(check, leftNanos);
            overdue = check;
        }
        return check.isDone();
    }

    /** Warns that a read uses the local copy without a check. */
    public void reportUnconfirmed(Supplier<String> copy, String reason) {
        if (logLimiter.isDue(reason, copy.get(), clock.nanos(), LOG_INTERVAL)) {
            LogEvent.LOCK_READ_UNCONFIRMED
                    .on(log)
                    .log(
                            "A read of {} under a lock may lack the changes of the previous holder: {}",
                            copy.get(),
                            reason);
        }
    }
}
