package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.LogFiles;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Accompanies each flush of the Ratis log. It measures the flush, and forces the directory of a new segment, which Ratis
 * omits. A power failure could otherwise remove the segment together with its acknowledged entries.
 */
final class LogFlushes implements StateMachine.DataApi {

    /* Threads. Confined to the log worker of Ratis. */

    private final LogFiles files;
    private final RaftCounters counters;
    private final TimeSource clock = TimeSource.system();

    /** The open segment whose directory entry is on disk. */
    private @Nullable Path durableSegment;

    private volatile boolean truncated;

    LogFlushes(LogFiles files, RaftCounters counters) {
        this.files = files;
        this.counters = counters;
    }

    /** Ratis calls this method directly before it forces the log, and waits for the result directly afterwards. */
    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        long startNanos = clock.nanos();
        try {
            if (truncated || durableSegment == null || !Files.exists(durableSegment)) {
                truncated = false;
                durableSegment = files.forceOpenSegment();
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Void> flushed = new CompletableFuture<>() {
            @Override
            public Void get() throws InterruptedException, ExecutionException {
                counters.fsyncNanos.add(clock.nanos() - startNanos);
                counters.fsyncs.increment();
                return super.get();
            }
        };
        flushed.complete(null);
        return flushed;
    }

    /** A truncation can replace the open segment with a new file of the same name. Any thread may call. */
    @Override
    public CompletableFuture<Void> truncate(long logIndex) {
        truncated = true;
        return CompletableFuture.completedFuture(null);
    }
}
