package io.distsync.boot.internal.restore;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.BackupOrigin;
import io.distsync.backup.InvalidBackupException;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.RestoreOutcome;
import io.distsync.backup.RestoreState;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.error.SyncException;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The restore that {@code sync.restore.file} asks for. */
public final class StartupRestore {

    /** Part of the stored format of a restore. */
    public static final String MARKER_TOPIC = "sync.restore";

    private static final Logger log = LoggerFactory.getLogger(StartupRestore.class);

    private static final Duration MARKER_TIMEOUT = Duration.ofSeconds(10);

    private static final String REMEDY =
            "Unset sync.restore.file, or a store that loses its data returns to this backup at the next start";

    private final SyncRestoreProperties properties;
    private final Path file;
    private final Environment environment;

    private StartupRestore(SyncRestoreProperties properties, Path file, Environment environment) {
        this.properties = properties;
        this.file = file;
        this.environment = environment;
    }

    /** Returns the restore, if the environment names a file. */
    public static Optional<StartupRestore> of(Environment environment) {
        SyncRestoreProperties properties = properties(environment);
        return Optional.ofNullable(properties.file())
                .map(file -> new StartupRestore(properties, Path.of(file).toAbsolutePath(), environment));
    }

    static SyncRestoreProperties properties(Environment environment) {
        return Binder.get(environment).bindOrCreate("sync.restore", SyncRestoreProperties.class);
    }

    /** Returns whether a backend that can read {@link #MARKER_TOPIC} has a complete restore. */
    public static boolean isComplete(SyncBackend backend) {
        return SyncBackups.of(backend).withTimeout(MARKER_TIMEOUT).restoreState() == RestoreState.COMPLETE;
    }

    /** Passes one topic of the file to the reader. The result is empty if the file is unusable, which {@link #into} reports. */
    public <R> Optional<R> read(String topic, Function<SyncBackend, R> reader) {
        try (SyncBackend copy =
                LocalSyncBackend.builder().maxPayloadBytes(Integer.MAX_VALUE).build()) {
            SyncBackups.of(copy).load(file, topic::equals);
            return Optional.of(reader.apply(copy));
        } catch (IOException | InvalidBackupException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns when the store has the backup.
     *
     * @throws SyncConfigurationException otherwise
     */
    void into(SyncBackend backend) {
        SyncBackups backups = SyncBackups.of(backend)
                .withOrigin(expectedOrigin())
                .withTimeout(properties.timeout())
                .withProgress(new ProgressLog(file, TimeSource.system()));
        LogEvent.RESTORE_REQUESTED
                .on(log)
                .log(
                        "The start waits until the store has the backup {}. The store must respond within {}",
                        file,
                        Text.of(properties.timeout()));
        ShutdownInterrupt shutdown = ShutdownInterrupt.ofCurrentThread();
        try (shutdown) {
            RestoreOptions options = new RestoreOptions(properties.minimumEpoch(), properties.leaseWait());
            RestoreOutcome outcome = Binder.get(environment)
                            .bind("sync.restore.replace-bookkeeping", Boolean.class)
                            .orElse(false)
                    ? backups.restoreReplacingBookkeeping(file, options)
                    : backups.restore(file, options);
            if (outcome == RestoreOutcome.ALREADY_COMPLETE) {
                reportNotRepeated(backend);
            } else if (backend.info().serializes()) { // A store of objects is empty at every start.
                Disagreements.of(backend)
                        .report(
                                Disagreements.Kind.RESTORE,
                                "",
                                "The store has returned to the backup " + file
                                        + ", so counters repeat the numbers that they have handed out since then"
                                        + ". If you did not intend a restore, the store has lost its data:"
                                        + " stop all nodes, and restore the newest backup. " + REMEDY);
            }
        } catch (IOException | SyncException e) {
            throw shutdown.hasHappened() ? RestoreFailures.stopped(file, e) : RestoreFailures.of(file, e);
        }
    }

    private BackupOrigin expectedOrigin() {
        BackupOrigin own = BackupOrigins.of(environment);
        String accepted =
                environment.getProperty("sync.restore.application", "").strip();
        return accepted.isEmpty() ? own : new BackupOrigin(accepted, own.store());
    }

    /** Without the file, nothing shows that the earlier restore was the one that the operator asks for. */
    private void reportNotRepeated(SyncBackend backend) {
        String state = Files.exists(file)
                ? "The restore is complete"
                : "The file " + file + " does not exist, and the store has the data of an earlier restore";
        LogEvent.RESTORE_NOT_REPEATED
                .on(log)
                .log(
                        "{}, so nothing was restored. Remove sync.restore.file;"
                                + " otherwise, a store that loses its data returns to this backup at the next start",
                        state);
        Disagreements.of(backend).add(Disagreements.Kind.RESTORE, "", state + ". " + REMEDY);
    }
}
