package io.distsync.boot.internal.restore;

import io.distsync.backup.BackupProgress;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.TimeSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of a restore, at the start of each phase and then every ten seconds. Not thread-safe. */
final class ProgressLog implements Consumer<BackupProgress> {

    private static final Logger log = LoggerFactory.getLogger(StartupRestore.class);

    private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final Path file;
    private final TimeSource time;
    private BackupProgress.@Nullable Phase phase;
    private long loggedNanos;

    ProgressLog(Path file, TimeSource time) {
        this.file = file;
        this.time = time;
    }

    @Override
    public void accept(BackupProgress progress) {
        if (progress.phase() != phase || time.nanos() - loggedNanos >= INTERVAL_NANOS) {
            phase = progress.phase();
            loggedNanos = time.nanos();
            LogEvent.RESTORE_PROGRESS.on(log).log("Restore of {}: {}", file, describe(progress));
        }
    }

    private static String describe(BackupProgress progress) {
        String done = ", " + 100 * progress.bytes() / Math.max(1, progress.totalBytes()) + "% of "
                + progress.totalBytes() + " bytes";
        return switch (progress.phase()) {
            case VERIFYING -> "verifying the file" + done;
            case COPYING, LOADING -> "writing the store" + done;
            case CONFIRMING -> "comparing the store with the file" + done;
            case WAITING_FOR_NODE -> "waiting for the node that imports";
            case WAITING_FOR_LEASES ->
                "waiting until the leases of the old cluster have ended (sync.restore.lease-wait)";
        };
    }
}
