package io.distsync.backend.redis.internal.connection;

import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Reads the memory of a server on demand, because hosted services forbid {@code INFO} in scripts. Thread-safe, and never blocks. */
public final class MemoryGauge {

    private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Supplier<CompletionStage<String>> info;
    private final TimeSource time;
    private final AtomicBoolean isReading = new AtomicBoolean();

    private volatile ServerMemory last = ServerMemory.UNKNOWN;
    private volatile long readAtNanos;

    MemoryGauge(Supplier<CompletionStage<String>> info, TimeSource time) {
        this.info = info;
        this.time = time;
        this.readAtNanos = time.nanos();
    }

    /** Returns the last reading, and requests another one if it is older than a second. */
    public ServerMemory recent() {
        if (time.nanos() - readAtNanos >= MAX_AGE_NANOS) {
            refresh();
        }
        return last;
    }

    /** Requests a reading, unless one is in flight. After a failure, the last reading stays. */
    public void refresh() {
        if (isReading.compareAndSet(false, true)) {
            readAtNanos = time.nanos();
            info.get()
                    .thenApply(ServerInfo::parse)
                    .thenAccept(this::set)
                    .whenComplete((done, failure) -> isReading.set(false));
        }
    }

    void set(ServerInfo reported) {
        last = ServerMemory.of(reported);
    }
}
