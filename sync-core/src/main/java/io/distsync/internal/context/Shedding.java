package io.distsync.internal.context;

import io.distsync.backend.SyncBackend;
import io.distsync.internal.deployment.NodeState;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the calls that a node has not sent because of overload, for the log, the health and the meters. Thread-safe. */
public final class Shedding {

    private static final Logger log = LoggerFactory.getLogger(Shedding.class);

    /** An overload ends after this time without a shed call. */
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Overloads that follow each other within this time share one warning. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Overload(Instant since, long lastCallAt) {}

    private final AtomicLong calls = new AtomicLong();
    private volatile @Nullable Overload overload;

    private Shedding() {}

    /** Returns the record of the backend's node. */
    public static Shedding on(SyncBackend backend) {
        return NodeState.of(backend).part(Shedding.class, Shedding::new);
    }

    /** Counts a call to the topic. */
    public void record(String topic, TimeSource time) {
        if (count(time)) {
            LogEvent.LOAD_SHEDDING
                    .on(log)
                    .log(
                            "The node sheds load, beginning with a call to topic '{}': calls arrive faster than the store completes"
                                    + " them. Those that cannot finish within the timeout fail as not applied",
                            Text.printable(topic));
        }
    }

    /** Returns whether a warning is due. */
    private synchronized boolean count(TimeSource time) {
        Overload last = overload;
        long now = time.nanos();
        overload = new Overload(Objects.requireNonNullElseGet(since(time), time::instant), now);
        calls.incrementAndGet();
        return last == null || now - last.lastCallAt() > QUIET_NANOS;
    }

    /** Returns the start of the present overload, or {@code null} if there is none. */
    public @Nullable Instant since(TimeSource time) {
        Overload last = overload;
        return last != null && time.nanos() - last.lastCallAt() < END_NANOS ? last.since() : null;
    }

    /** Returns the number of all shed calls. */
    public long calls() {
        return calls.get();
    }
}
