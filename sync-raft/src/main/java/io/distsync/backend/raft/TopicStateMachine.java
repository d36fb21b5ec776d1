package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.RequestId;
import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.AppliedMark;
import io.distsync.backend.raft.internal.disk.LogFiles;
import io.distsync.backend.raft.internal.disk.MembershipFile;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.disk.SnapshotFiles;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.LogRecord;
import io.distsync.backend.raft.internal.state.StateDigest;
import io.distsync.backend.raft.internal.state.StateSnapshot;
import io.distsync.backend.raft.internal.state.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the committed entries of one Ratis server to the {@link Topics}, and reports their effects. */
final class TopicStateMachine extends BaseStateMachine {

    /*
     * Threads. Ratis applies entries and reloads snapshots on one thread. That thread only collects the references for a
     * snapshot or a digest; the executor does the rest. Ratis calls pause() on an RPC thread.
     */

    private static final Logger log = LoggerFactory.getLogger(TopicStateMachine.class);

    /** The cost of an entry beyond its content, including the entry in which Ratis records its commit. */
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    /** Receives events in log order. The methods must not block. */
    interface Observer {

        /** The state was replaced, so the entries before it produce no events. */
        void onRestored();

        void onApplied(long term, Topics.Effects effects);
    }

    private final Settings settings;
    private final SnapshotFiles files;
    private final LogFiles logFiles;
    private final MembershipFile membership;
    private final AppliedMark mark;
    private final LogFlushes flushes;
    private final Compaction compaction;
    private final Executor executor;
    private final RaftCounters counters;
    private final Observer observer;

    /** Guards {@code logRequired}, {@code markedIndex} and their files. */
    private final Object markerLock = new Object();

    /** Keeps the state and its {@code position} together for a snapshot on another thread. */
    private final Object stateLock = new Object();

    private volatile Topics topics = new Topics(StateSnapshot.EMPTY);
    private TermIndex position = TermIndex.INITIAL_VALUE;
    private volatile CompletableFuture<Void> hashing = completedFuture(null);
    private volatile @Nullable StateDigest digest;
    private volatile @Nullable Throwable failure;
    private volatile boolean paused;
    private volatile boolean awaitsLoading;
    private boolean logRequired;
    private boolean closed;
    private long markedIndex = -1;

    TopicStateMachine(Settings settings, Path root, Executor executor, RaftCounters counters, Observer observer) {
        this.settings = settings;
        this.files = new SnapshotFiles(root);
        this.logFiles = new LogFiles(root);
        this.membership = new MembershipFile(root);
        this.mark = new AppliedMark(root);
        this.flushes = new LogFlushes(logFiles, counters);
        this.compaction = new Compaction(settings, files, executor, this::capture, this::purge);
        this.executor = executor;
        this.counters = counters;
        this.observer = observer;
    }

    Topics topics() {
        return topics;
    }

    Compaction compaction() {
        return compaction;
    }

    /** Returns the digest of the state at the latest {@link Command.Digest}. */
    @Nullable
    StateDigest digest() {
        return digest;
    }

    /** Returns the first failure to write the log or to update the state. Ratis does not recover from either. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    /** Returns whether Ratis is installing or loading a received snapshot. */
    boolean isPaused() {
        return paused;
    }

    /** Returns whether Ratis has begun to install a snapshot, but not to load it. */
    boolean awaitsLoading() {
        return awaitsLoading;
    }

    /** Moves the {@link AppliedMark} forward. Blocks. */
    void markApplied() {
        synchronized (markerLock) {
            long applied = getLastAppliedTermIndex().getIndex();
            // A starting member replays its log, and must not move the mark back.
            if (applied > markedIndex && !closed) {
                markedIndex = applied;
                mark.write(applied);
            }
        }
    }

    /** Forces the term and the vote to disk. Ratis renames their file without forcing the directory. */
    void forceVote() {
        run(logFiles::forceDirectory);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        files.init(storage);
        synchronized (markerLock) {
            markedIndex = mark.read();
        }
        restore();
    }

    @Override
    public DataApi data() {
        return flushes;
    }

    @Override
    public SnapshotFiles getStateMachineStorage() {
        return files;
    }

    @Override
    public LifeCycle.State getLifeCycleState() {
        return isPaused() ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
    }

    @Override
    public void pause() {
        try {
            files.beginInstallation();
            synchronized (markerLock) {
                paused = true;
                awaitsLoading = true;
                logRequired = false;
                logFiles.setRequired(false); // Ratis deletes the log after the installation
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void reinitialize() {
        awaitsLoading = false;
        run(this::restore);
        paused = false;
        counters.snapshotsReceived.increment();
        RaftLogEvent.SNAPSHOT_INSTALLED
                .on(log)
                .log("Raft member '{}' installed the snapshot at index {}", settings.name(), files.latestIndex());
    }

    /** Releases the old state before it loads the new one, so that the heap needs room for only one of them. */
    private void restore() throws IOException {
        replaceState(StateSnapshot.EMPTY, TermIndex.INITIAL_VALUE);
        awaitBackgroundWork();
        StateSnapshot loaded = files.load();
        SnapshotInfo latest = files.getLatestSnapshot();
        if (latest != null) {
            replaceState(loaded, latest.getTermIndex());
            setLastAppliedTermIndex(latest.getTermIndex());
        }
        observer.onRestored();
    }

    private void replaceState(StateSnapshot snapshot, TermIndex at) {
        synchronized (stateLock) {
            topics = new Topics(snapshot);
            position = at;
        }
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        run(() -> apply(transaction.getLogEntry()));
        return completedFuture(Message.EMPTY); // the proposer takes the results from its own state
    }

    private void apply(LogEntryProto entry) {
        Topics.Effects effects;
        synchronized (stateLock) {
            effects = topics.apply(entry.getTerm(), entry.getIndex(), LogRecord.of(entry));
            position = TermIndex.valueOf(entry);
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        observer.onApplied(entry.getTerm(), effects);
        compaction.onApplied(entry.getSerializedSize() + ENTRY_OVERHEAD_BYTES);
        if (effects.results().contains(new Command.Digest()) && hashing.isDone()) {
            StateSnapshot snapshot = topics.snapshot();
            hashing = CompletableFuture.runAsync(() -> digest = snapshot.digest(), executor);
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        run(() -> membership.store(LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build()));
    }

    /** Ratis calls this method before a new leader sends its first entry, and before a follower accepts it. */
    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        forceVote();
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        run(this::requireLog);
        super.notifyTermIndexUpdated(term, index);
        observer.onApplied(term, Topics.Effects.empty(RequestId.NONE));
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        if (failure == null) {
            failure = cause;
        }
    }

    /** Waits for a running snapshot, because the next server may use the same directory. */
    @Override
    public void close() {
        synchronized (markerLock) {
            markApplied();
            closed = true;
        }
        compaction.refuseRequests();
        awaitBackgroundWork();
    }

    private void awaitBackgroundWork() {
        compaction.awaitIdle();
        hashing.join();
    }

    /** Runs a step whose failure must restart the server, and records the failure for the supervisor. */
    private void run(CheckedRunnable<IOException> step) {
        try {
            step.run();
        } catch (IOException e) {
            notifyLogFailed(e, null);
            throw new UncheckedIOException(e);
        } catch (RuntimeException | OutOfMemoryError e) {
            notifyLogFailed(e, null);
            throw e;
        }
    }

    private void requireLog() {
        synchronized (markerLock) {
            if (!logRequired && !paused) {
                logFiles.setRequired(true);
                logRequired = true;
            }
        }
    }

    private Compaction.Capture capture() {
        synchronized (stateLock) {
            return new Compaction.Capture(topics.snapshot(), position);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Ratis logs a failed purge, and the next snapshot purges again
    private void purge(long index) {
        RaftServer server = getServer().join();
        try {
            if (!server.getLifeCycleState().isClosingOrClosed()) {
                server.getDivision(getGroupId()).getRaftLog().purge(index);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
