package io.distsync.backend.redis.internal.connection;

import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the memory of a server on demand, because hosted services forbid {@code INFO} in scripts. Thread-safe, and never blocks. */
public final class MemoryGauge {

    private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long REFUSAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final Supplier<CompletionStage<String>> info;
    private final TimeSource time;
    private final AtomicBoolean isReading = new AtomicBoolean();

    private volatile ServerMemory last = ServerMemory.UNKNOWN;
    private volatile long readAtNanos;
    private volatile @Nullable Long refusedAtNanos;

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

    /** Notes a refusal for lack of memory. A large write can meet it below the limit, and so can a server without evictable keys. */
    void onRefusal() {
        refusedAtNanos = time.nanos();
    }

    /** Returns whether the server is full, or has just refused a write for lack of memory. */
    boolean isFull() {
        Long refusedAt = refusedAtNanos;
        return recent().isFull() || (refusedAt != null && time.nanos() - refusedAt < REFUSAL_NANOS);
    }

    void set(ServerInfo reported) {
        last = ServerMemory.of(reported);
    }
}
