package io.distsync.backup;

import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Limits the rate of the reports to a listener. Not thread-safe. */
final class ProgressReporter {

    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private final Consumer<? super BackupProgress> listener;
    private final TimeSource time;
    private BackupProgress.@Nullable Phase phase;
    private long reportedNanos;

    ProgressReporter(Consumer<? super BackupProgress> listener, TimeSource time) {
        this.listener = listener;
        this.time = time;
    }

    static ProgressReporter none() {
        return new ProgressReporter(progress -> {}, TimeSource.system());
    }

    void report(BackupProgress progress) {
        long now = time.nanos();
        if (progress.phase() != phase || now - reportedNanos >= INTERVAL_NANOS) {
            phase = progress.phase();
            reportedNanos = now;
            listener.accept(progress);
        }
    }
}
