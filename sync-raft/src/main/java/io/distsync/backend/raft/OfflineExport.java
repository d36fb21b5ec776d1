package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.DamageException;
import io.distsync.backend.raft.internal.disk.FormedCluster;
import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.MemberDirectory;
import io.distsync.backend.raft.internal.disk.OfflineReader;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.backup.BackupOrigin;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.error.RejectedException;
import io.distsync.time.TimeSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a backup from the directory of a stopped member. */
final class OfflineExport {

    private static final Logger log = LoggerFactory.getLogger(OfflineExport.class);

    private OfflineExport() {}

    static BackupSummary run(Path directory, Path file, BackupOrigin origin) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw failure(directory, "it does not exist", null);
        }
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent) || parent.toRealPath().startsWith(directory.toRealPath())) {
            throw new IllegalArgumentException(
                    "the file must be in an existing directory outside of " + directory + ", but is " + file);
        }
        OfflineReader.WholeLog state = read(directory);
        BackupSummary summary;
        try (EventLoop loop = EventLoop.start("distsync-raft-export");
                SyncBackend backend = new StoreClient(new FrozenStore(state.topics(), loop))) {
            summary = SyncBackups.of(new Unrecorded(backend))
                    .withOrigin(origin)
                    .withTime(new StoppedClock(state.lastWritten()), loop.scheduler())
                    .backUp(file);
        }
        RaftLogEvent.EXPORTED
                .on(log)
                .log(
                        "Exported {} to {}. Its log ends in term {} at entry {}, and its last write is from {}. The file includes {}"
                                + " entries that were not known to be committed, and lacks commits that only other members had",
                        directory,
                        file,
                        state.end().getTerm(),
                        state.end().getIndex(),
                        state.lastWritten(),
                        state.unconfirmed());
        return summary;
    }

    @SuppressWarnings("try") // the lock only has to be held
    private static OfflineReader.WholeLog read(Path directory) throws IOException {
        try (Closeable lock = MemberDirectory.lockForReading(directory)) {
            Identity identity = MemberDirectory.readIdentity(directory);
            FormedCluster cluster = identity == null ? null : identity.cluster();
            OfflineReader.WholeLog state =
                    cluster == null ? null : OfflineReader.readWholeLog(cluster.storage(directory));
            if (state == null || state.topics().index() < 0) {
                throw new IOException("it holds no data of a cluster");
            }
            return state;
        } catch (DamageException e) {
            String repair = e.entryIndex() < 0 ? "" : "; export another member, " + e.remedy() + ", and export it then";
            throw failure(directory, e.getMessage() + repair, e);
        } catch (IOException | RuntimeException e) {
            throw failure(directory, e instanceof FileSystemException ? e.toString() : e.getMessage(), e);
        }
    }

    private static IOException failure(Path directory, @Nullable String reason, @Nullable Exception cause) {
        return new IOException("cannot export the Raft directory " + directory.toAbsolutePath() + ": " + reason, cause);
    }

    /** Gives the backup the time of its data, from which the remaining times of the leases count. */
    private record StoppedClock(Instant lastWritten) implements TimeSource {

        @Override
        public long nanos() {
            return TimeSource.system().nanos();
        }

        @Override
        public long epochMillis() {
            return Math.min(lastWritten.toEpochMilli(), TimeSource.system().epochMillis());
        }
    }

    /** Discards the record of the backup, because nobody reads the history of a stopped member. */
    private static final class Unrecorded extends ForwardingSyncBackend {

        Unrecorded(SyncBackend backend) {
            super(backend);
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            return completedFuture(new CommitResult.Committed(
                    commit.known(), Collections.nCopies(commit.mutations().size(), null), Page.NOTHING));
        }
    }

    /** A state that never changes. Its time stands still, so it keeps the leases that a restore must wait for. */
    private record FrozenStore(Topics topics, EventLoop loop) implements Store {

        @Override
        public <R> CompletionStage<R> write(Command<R> command) {
            return failedFuture(new RejectedException("the state of a stopped member cannot be changed"));
        }

        @Override
        public CompletionStage<ReadBarrier.Current> current() {
            return completedFuture(new ReadBarrier.Current(topics, topics.logMillis()));
        }

        @Override
        public <R> CompletionStage<R> scan(Supplier<R> read) {
            return completedFuture(read.get());
        }

        @Override
        public CompletionStage<Optional<Instant>> readClock() {
            return completedFuture(Optional.empty());
        }

        @Override
        public void attach(Feed feed) {}

        @Override
        public void detach(Feed feed) {}

        @Override
        public Optional<Turns> turns() {
            return Optional.empty();
        }

        @Override
        public BackendInfo info() {
            return BackendInfo.of("raft");
        }
    }
}
