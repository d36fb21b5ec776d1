package io.distsync.internal.context;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread with open sections of {@link GrantScopes}. Its highest grant stands for all of them. */
public final class GrantScope {

    /* Threads. Any thread may close a section. Only the holder's own thread calls the other methods. */

    private static final Logger log = LoggerFactory.getLogger(GrantScope.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    /** The time that a healthy store has to answer. A cache waits no longer, and neither does a thread whose grant is invalid. */
    public static final Duration SHORT_WAIT = Duration.ofSeconds(2);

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

    /** The lease of one section. It is no record, because two sections can have the same lease. */
    static final class Tenancy {

        private final Duration lease;
        private final BooleanSupplier isValid;

        Tenancy(Duration lease, BooleanSupplier isValid) {
            this.lease = lease;
            this.isValid = isValid;
        }
    }

    final Clock clock;
    private final LogLimiter logLimiter;
    private final Collection<Tenancy> sections = ConcurrentHashMap.newKeySet(1);
    private long grant;
    private long shortWaitNanos;

    GrantScope(Clock clock, LogLimiter logLimiter) {
        this.clock = clock;
        this.logLimiter = logLimiter;
    }

    void open(long number, Duration timeout, Tenancy section) {
        grant = Math.max(grant, number);
        shortWaitNanos = Math.min(timeout.toNanos(), SHORT_WAIT.toNanos());
        sections.add(section);
    }

    /** Returns whether the section was open. */
    boolean close(Tenancy section) {
        return sections.remove(section);
    }

    boolean hasSections() {
        return !sections.isEmpty();
    }

    public long grant() {
        return grant;
    }

    /** Returns the start of a read that begins now, for a {@link ReadFence}. */
    public long nanos() {
        return clock.nanos();
    }

    boolean isWithinShortWait(long sinceNanos) {
        return clock.nanos() - sinceNanos < shortWaitNanos;
    }

    /** Returns whether a grant is still valid, and its lease is longer than the time since the given one. */
    boolean isWithinLease(long sinceNanos) {
        long waitedNanos = clock.nanos() - sinceNanos;
        return sections.stream().anyMatch(each -> waitedNanos < each.lease.toNanos() && each.isValid.getAsBoolean());
    }

    /** Warns that a read uses the local copy without a check. */
    void reportUnconfirmed(Supplier<String> copy, String reason) {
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
