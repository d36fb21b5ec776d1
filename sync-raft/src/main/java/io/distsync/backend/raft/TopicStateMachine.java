package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.RequestId;
import io.distsync.log.LogEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the committed entries of one Ratis server to the {@link Topics}, and compacts the log with snapshots. */
final class TopicStateMachine extends BaseStateMachine {

    /*
     * Threads. Ratis applies entries and reloads snapshots on one thread. That thread only collects the references for a
     * snapshot; the snapshot executor writes it. Ratis calls pause() on an RPC thread.
     */

    private static final Logger log = LoggerFactory.getLogger(TopicStateMachine.class);

    /** The cost of an entry beyond its content, including the entry in which Ratis records its commit. */
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    /** The entries before a snapshot that stay in the log, so that a slightly slower member needs no snapshot. */
    private static final int RETAINED_ENTRIES = 32;

    /** Receives events in log order. The methods must not block. */
    interface Observer {

        /** The state was replaced, so the entries before it produce no events. */
        void onRestored();

        void onApplied(long term, Topics.Effects effects);
    }

    private final Settings settings;
    private final SnapshotFiles files;
    private final LogFiles logFiles;
    private final Executor snapshotExecutor;
    private final Observer observer;

    /** Guards {@code logRequired} and its file. */
    private final Object markerLock = new Object();

    /** Keeps the members from writing their snapshots at the same time. */
    private final double thresholdFactor = ThreadLocalRandom.current().nextDouble(1, 1.25);

    private volatile Topics topics = new Topics(Snapshot.EMPTY);
    private volatile CompletableFuture<Void> writing = completedFuture(null);
    private volatile @Nullable Throwable logFailure;
    private volatile @Nullable String snapshotProblem;
    private volatile boolean paused;
    private boolean logRequired;
    private long bytesSinceSnapshot;

    TopicStateMachine(Settings settings, Path root, Executor snapshotExecutor, Observer observer) {
        this.settings = settings;
        this.files = new SnapshotFiles(root);
        this.logFiles = new LogFiles(root);
        this.snapshotExecutor = snapshotExecutor;
        this.observer = observer;
    }

    Topics topics() {
        return topics;
    }

    /** Returns the failure of a write to the log. Ratis accepts no further entries until it restarts. */
    @Nullable
    Throwable logFailure() {
        return logFailure;
    }

    @Nullable
    String snapshotProblem() {
        return snapshotProblem;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        files.init(storage);
        restore();
        // Ratis opens its log after this call.
        logFiles.checkContinues(files.latestIndex());
        logFiles.repair(files.latestIndex());
    }

    @Override
    public SnapshotFiles getStateMachineStorage() {
        return files;
    }

    @Override
    public LifeCycle.State getLifeCycleState() {
        return paused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
    }

    @Override
    public void pause() {
        try {
            files.beginInstallation();
            synchronized (markerLock) {
                paused = true;
                logRequired = false;
                logFiles.setRequired(false); // Ratis deletes the log after the installation
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void reinitialize() throws IOException {
        restore();
        paused = false;
        LogEvent.RAFT_SNAPSHOT_INSTALLED
                .on(log)
                .log("Raft member '{}' installed the snapshot at index {}", settings.name(), files.latestIndex());
    }

    private void restore() throws IOException {
        topics = new Topics(files.load());
        SnapshotInfo latest = files.getLatestSnapshot();
        if (latest != null) {
            setLastAppliedTermIndex(latest.getTermIndex());
        }
        bytesSinceSnapshot = 0;
        observer.onRestored();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        Topics.Effects effects = topics.apply(entry.getTerm(), entry.getIndex(), LogRecord.of(entry));
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        observer.onApplied(entry.getTerm(), effects);
        bytesSinceSnapshot += entry.getSerializedSize() + ENTRY_OVERHEAD_BYTES;
        startSnapshotIfDue(TermIndex.valueOf(entry));
        return completedFuture(Message.EMPTY); // the proposer takes the results from its own state
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        requireLog();
        super.notifyTermIndexUpdated(term, index);
        observer.onApplied(term, Topics.Effects.empty(RequestId.NONE));
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        if (logFailure == null) {
            logFailure = cause;
        }
    }

    /** Waits for a running snapshot, because the next server may use the same directory. */
    @Override
    public void close() {
        writing.join();
    }

    private void requireLog() {
        synchronized (markerLock) {
            if (!logRequired && !paused) {
                logFiles.setRequired(true);
                logRequired = true;
            }
        }
    }

    private void startSnapshotIfDue(TermIndex position) {
        long threshold = Math.max(settings.snapshotThresholdBytes(), files.latestBytes() / 2);
        if (bytesSinceSnapshot >= threshold * thresholdFactor && writing.isDone()) {
            bytesSinceSnapshot = 0;
            Snapshot snapshot = topics.snapshot();
            writing = CompletableFuture.runAsync(() -> compact(snapshot, position), snapshotExecutor);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Ratis logs a failed purge, and the next snapshot purges again
    private void compact(Snapshot snapshot, TermIndex position) {
        try {
            files.write(snapshot, position);
            snapshotProblem = null;
            RaftServer server = getServer().join();
            if (!server.getLifeCycleState().isClosingOrClosed()) {
                server.getDivision(getGroupId()).getRaftLog().purge(files.latestIndex() - RETAINED_ENTRIES);
            }
        } catch (IOException | RuntimeException e) {
            snapshotProblem = "the log grows because the latest snapshot failed: " + e;
            LogEvent.RAFT_SNAPSHOT_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Raft member '{}' cannot write a snapshot to {}", settings.name(), settings.directory());
        }
    }
}
