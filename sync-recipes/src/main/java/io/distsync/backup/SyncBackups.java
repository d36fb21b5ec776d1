package io.distsync.backup;

import static java.util.Objects.requireNonNull;

import io.distsync.Topic;
import io.distsync.admin.ResourceKind;
import io.distsync.backend.StaleSnapshot;
import io.distsync.backend.SyncBackend;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up and restores the store of a backend.
 *
 * <pre>{@code
 * SyncBackups.of(source).backUp(file);
 * SyncBackups.of(target).restore(file, RestoreOptions.defaults());
 * }</pre>
 *
 * <p>A backup holds the entries, versions, fences and options of each topic, and its log if the topic retains everything.
 * Entries with a time to live keep their expiry. It omits cached values and the entries of holders, such as locks and instances.
 * In local, Raft and PostgreSQL mode, all topics are from one moment. A store without {@linkplain
 * io.distsync.backend.StoreAdmin#openSnapshot snapshots}, such as Redis, gives each topic a moment of its own, and counters the last ones.
 *
 * <p>Instances are immutable and thread-safe. The operations block, and end with an exception if the thread is interrupted.
 */
public final class SyncBackups {

    private static final Logger log = LoggerFactory.getLogger(SyncBackups.class);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    private final SyncBackend backend;
    private final BackupOrigin origin;
    private final Codec codec;
    private final Duration timeout;
    private final Consumer<? super BackupProgress> listener;
    private final TimeSource time;
    private final @Nullable Scheduler scheduler;
    private final boolean allowsReadOnly;

    private SyncBackups(
            SyncBackend backend,
            BackupOrigin origin,
            Codec codec,
            Duration timeout,
            Consumer<? super BackupProgress> listener,
            TimeSource time,
            @Nullable Scheduler scheduler,
            boolean allowsReadOnly) {
        this.backend = requireNonNull(backend, "backend");
        this.origin = requireNonNull(origin, "origin");
        this.codec = requireNonNull(codec, "codec");
        this.timeout = timeout;
        this.listener = requireNonNull(listener, "listener");
        this.time = requireNonNull(time, "time");
        this.scheduler = scheduler;
        this.allowsReadOnly = allowsReadOnly;
    }

    /**
     * Returns the operations for the store of a backend. Does not access the store. The operations fail with {@link
     * RejectedException} if the backend has no {@link SyncBackend#admin()}.
     */
    public static SyncBackups of(SyncBackend backend) {
        return new SyncBackups(
                backend,
                BackupOrigin.UNKNOWN,
                JacksonCodec.create(),
                DEFAULT_TIMEOUT,
                progress -> {},
                TimeSource.system(),
                null,
                false);
    }

    /**
     * Returns a copy that knows its application and store. Its backups carry both names. Its restores refuse the backup of another
     * application, and log a warning for that of another store. The default is {@link BackupOrigin#UNKNOWN}.
     */
    public SyncBackups withOrigin(BackupOrigin value) {
        return new SyncBackups(backend, value, codec, timeout, listener, time, scheduler, allowsReadOnly);
    }

    /** Returns the names that the backups of this instance carry. */
    public BackupOrigin origin() {
        return origin;
    }

    /**
     * Returns a copy with the codec of the application. The default is {@link JacksonCodec#create()}. A backup copies all values
     * as bytes, and decodes only the checkpoints that it has to compare with concurrent changes.
     */
    public SyncBackups withCodec(Codec value) {
        return new SyncBackups(backend, origin, value, timeout, listener, time, scheduler, allowsReadOnly);
    }

    /**
     * Returns a copy that retries a request for this long if the store is unavailable. The default is one minute. The time does
     * not limit a whole backup or restore.
     *
     * @throws IllegalArgumentException unless the time is from 1 millisecond to 1 day
     */
    public SyncBackups withTimeout(Duration value) {
        if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("the timeout must be from 1 ms to 1 day, but is " + Text.of(value));
        }
        return new SyncBackups(backend, origin, codec, value, listener, time, scheduler, allowsReadOnly);
    }

    /**
     * Returns a copy that reports its progress, at the start of each phase and then up to ten times per second. The listener runs
     * on the caller's thread. An exception from the listener ends the operation.
     */
    public SyncBackups withProgress(Consumer<? super BackupProgress> value) {
        return new SyncBackups(backend, origin, codec, timeout, value, time, scheduler, allowsReadOnly);
    }

    /** Returns a copy that uses this clock and waits through this scheduler, which the caller closes. */
    public SyncBackups withTime(TimeSource clock, Scheduler timer) {
        return new SyncBackups(
                backend, origin, codec, timeout, listener, clock, requireNonNull(timer, "timer"), allowsReadOnly);
    }

    /**
     * Returns a copy whose backups also read a PostgreSQL server that has turned read-only. The caller vouches that no other server has
     * taken over, because a former primary lacks the later commits. Such a backup does not enter the {@link #history()}. It fails with
     * {@link RejectedException} while committed events are still staged.
     */
    public SyncBackups allowingReadOnly() {
        return new SyncBackups(backend, origin, codec, timeout, listener, time, scheduler, true);
    }

    /**
     * Writes a backup to a stream while the store stays in use. Flushes the stream, but does not close it. After a failure, the
     * stream has no trailer, so no restore accepts it.
     *
     * @throws NotAppliedException if the store stays unavailable, has an unfinished restore, loses data meanwhile, or changes
     *     too fast to be copied
     */
    public BackupSummary backUp(OutputStream out) throws IOException {
        return record(write(requireNonNull(out, "out")));
    }

    private record Written(BackupSummary summary, boolean fromReadOnlyServer) {}

    private Written write(OutputStream out) throws IOException {
        try (StoreRequests store = connect();
                StaleSnapshot stale = allowsReadOnly ? store.openStaleSnapshot().orElse(null) : null) {
            BackupRun run = new BackupRun(store, stale, codec, origin, new ProgressReporter(listener, time), out);
            return new Written(run.run(), stale != null);
        } catch (UncheckedIOException e) {
            throw requireNonNull(e.getCause());
        }
    }

    /**
     * Writes a backup to a file while the store stays in use. The file appears atomically once it is complete and on disk. On a POSIX
     * file system, only its owner can read it.
     *
     * @throws FileAlreadyExistsException if the name exists. A backup never replaces a file, which may be the only good backup
     * @throws NoSuchFileException if the directory does not exist
     * @throws NotAppliedException as for {@link #backUp(OutputStream)}
     */
    public BackupSummary backUp(Path file) throws IOException {
        Path target = file.toAbsolutePath();
        if (Files.isDirectory(target)) {
            throw new IllegalArgumentException("a backup needs the name of a file, but " + target + " is a directory");
        }
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(
                    target.toString(), null, "the file exists, and a backup never replaces one; choose a new name");
        }
        Path directory = requireNonNull(target.getParent());
        if (Files.notExists(directory)) {
            throw new NoSuchFileException(
                    directory.toString(), null, "the directory for the backup does not exist; create it first");
        }
        Path partial = Files.createTempFile(directory, ".backup-", ".partial"); // has the permissions rw-------
        try {
            Written written;
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                written = write(Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(partial, target); // a rename; unlike ATOMIC_MOVE, it refuses a file that has appeared meanwhile
            forceDirectory(directory);
            return record(written);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private BackupSummary record(Written written) {
        BackupSummary summary = written.summary();
        LogEvent.BACKUP_WRITTEN
                .on(log)
                .log(
                        "Backup {} has {} topics with {} entries in {} bytes, and omits {} leased entries",
                        summary.id(),
                        summary.topics(),
                        summary.entries(),
                        summary.fileBytes(),
                        summary.omittedLeases());
        if (written.fromReadOnlyServer()) {
            BackupHistory.logUnrecorded(summary, "the server is read-only");
            return summary;
        }
        try (StoreRequests store = connect()) {
            BackupHistory.add(store, summary, origin);
        }
        return summary;
    }

    private static void forceDirectory(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    /**
     * Reads the last 100 complete backups that any node has made of this store, the latest first. The history of a restored store
     * starts with the backup that it comes from.
     */
    public List<BackupRecord> history() {
        try (StoreRequests store = connect()) {
            return store.call(this::historyAsync);
        }
    }

    /** Reads the {@link #history()} without blocking. Makes one attempt, under the rules of {@link SyncBackend}. */
    public CompletionStage<List<BackupRecord>> historyAsync() {
        return BackupHistory.read(new StoreAccess(backend, timeout).admin());
    }

    /**
     * Reads a whole file and checks it.
     *
     * @throws InvalidBackupException if the file is not a complete, undamaged backup in a format that this release knows
     */
    public static BackupSummary verify(Path file) throws IOException {
        try (BackupFile backup = BackupFile.open(file)) {
            return backup.verify(ProgressReporter.none()).summary();
        }
    }

    /**
     * Reads the application and the store from the start of a file, without verifying the rest.
     *
     * @throws InvalidBackupException if the file does not start like a backup
     */
    public static BackupOrigin originOf(Path file) throws IOException {
        try (BackupFile backup = BackupFile.open(file)) {
            return backup.origin();
        }
    }

    /**
     * Restores a file into an empty store, and returns when the store is ready for use. Stop the cluster that the file comes from
     * first.
     *
     * <p>All nodes may make this call at the same time. One of them imports, and another one takes over if it dies. The call
     * continues an unfinished restore of the same backup. After a complete restore, it changes nothing and does not need the file.
     * A file that exists must still be readable, and must be that backup.
     *
     * @throws IOException if the file cannot be read; the call has written nothing
     * @throws InvalidBackupException if {@link #verify} refuses the file; the call has written nothing
     * @throws RejectedException if the store has other data, belongs to another backup, or is too small, or if the file
     *     is from {@linkplain #withOrigin another application}; the call has written nothing
     * @throws OutcomeUnknownException if the restore has started and may be {@linkplain RestoreState#UNFINISHED unfinished}
     */
    public RestoreOutcome restore(Path file, RestoreOptions options) throws IOException {
        requireNonNull(file, "file");
        requireNonNull(options, "options");
        try (StoreRequests store = connect()) {
            return new RestoreRun(store, origin, options, new ProgressReporter(listener, time)).run(file);
        }
    }

    /**
     * Restores a file as {@link #restore} does, into a store that idle nodes have used after it lost its data. The records of jobs,
     * projections and shards, read models, marks on instances and the audit trail return to the backup. They receive new versions, and no
     * fence is lowered. Stop all nodes first.
     *
     * @throws RejectedException also if a node still holds a lease after one minute. A store with a state, an entry, a counter, an event or
     *     configuration is still refused
     */
    public RestoreOutcome restoreReplacingBookkeeping(Path file, RestoreOptions options) throws IOException {
        requireNonNull(file, "file");
        requireNonNull(options, "options");
        try (StoreRequests store = connect()) {
            return new RestoreRun(store, origin, options, new ProgressReporter(listener, time))
                    .replacingBookkeeping()
                    .run(file);
        }
    }

    /**
     * Returns the kind {@code imports}, whose actions bring a state, a map or a counter from a backup into the running store. They use
     * ordinary checked commits, which never lower a whole number or a fence. Finding a resource and each action read the whole file.
     *
     * @param directory contains the backup files
     * @param definitions returns the definition of a topic, if this node knows it. An import refuses values of another type
     */
    public ResourceKind inventory(Path directory, Function<String, Optional<Topic<?>>> definitions) {
        return new ImportInventory(
                directory.toAbsolutePath(), this::connect, origin, codec, requireNonNull(definitions, "definitions"));
    }

    /** Reads whether the store comes from a restore, with one request. A node must not use a store with an unfinished restore. */
    public RestoreState restoreState() {
        try (StoreRequests store = connect()) {
            return RestoreMarker.read(store).state();
        }
    }

    /** Reads the {@link #restoreState()} without blocking. Makes one attempt, under the rules of {@link SyncBackend}. */
    public CompletionStage<RestoreState> restoreStateAsync() {
        return RestoreMarker.read(new StoreAccess(backend, timeout).admin()).thenApply(RestoreMarker::state);
    }

    /**
     * Verifies a file and loads some of its topics, so that the caller can read them through a private, local backend. This is not
     * a restore: it leaves no marker, raises no epoch and does not wait for leases.
     *
     * @param topics selects the topics by name; the store must not have them yet
     * @throws InvalidBackupException if {@link #verify} refuses the file
     * @throws RejectedException if a selected topic exists, or has a value above the payload limit of the backend
     */
    public BackupSummary load(Path file, Predicate<String> topics) throws IOException {
        requireNonNull(topics, "topics");
        try (BackupFile backup = BackupFile.open(file);
                StoreRequests store = connect()) {
            Manifest manifest = backup.verify(new ProgressReporter(listener, time));
            PartLoader loader = new PartLoader(store, backup, manifest, PartLoader.partBytes(store), topics);
            loader.load(read -> {});
            loader.audit(read -> {});
            return manifest.summary();
        }
    }

    private StoreRequests connect() {
        return new StoreRequests(backend, timeout, time, Scheduler.givenOrThreaded(scheduler, "distsync-backup"));
    }
}
