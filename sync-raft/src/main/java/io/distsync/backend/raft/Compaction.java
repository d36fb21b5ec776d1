package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.disk.SnapshotFiles;
import io.distsync.backend.raft.internal.state.StateSnapshot;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the snapshots of one state machine, purges the log behind them, and lends them to transfers. */
final class Compaction {

    /* Threads. The monitor guards the start of a write and the loans. The executor writes one snapshot at a time. */

    private static final Logger log = LoggerFactory.getLogger(Compaction.class);

    /** The entries before a snapshot that stay in the log, so that a slightly slower member needs no snapshot. */
    private static final int RETAINED_ENTRIES = 32;

    /** A state with the position of its last entry. */
    record Capture(StateSnapshot snapshot, TermIndex position) {}

    private final Settings settings;
    private final SnapshotFiles files;
    private final Executor executor;
    private final Supplier<Capture> state;
    private final LongConsumer purge;
    private final List<Loan> loans = new ArrayList<>();

    /** Keeps the members from writing their snapshots at the same time. */
    private final double thresholdFactor = ThreadLocalRandom.current().nextDouble(1, 1.25);

    private volatile CompletableFuture<Void> writing = completedFuture(null);
    private volatile @Nullable String problem;
    private volatile @Nullable SnapshotInfo damaged;
    private long bytesSinceSnapshot;
    private boolean closed;

    Compaction(Settings settings, SnapshotFiles files, Executor executor, Supplier<Capture> state, LongConsumer purge) {
        this.settings = settings;
        this.files = files;
        this.executor = executor;
        this.state = state;
        this.purge = purge;
    }

    @Nullable
    String problem() {
        return problem;
    }

    /** Counts an applied entry, and starts a snapshot if one is due. */
    synchronized void onApplied(int bytes) {
        bytesSinceSnapshot += bytes;
        long threshold = Math.max(settings.snapshotThresholdBytes(), files.latestBytes() / 2);
        if (bytesSinceSnapshot >= threshold * thresholdFactor) {
            start();
        }
    }

    /** Writes a snapshot for an operator, after any running write. The snapshot has every entry that was applied before the call. */
    synchronized CompletionStage<Reply> request() {
        if (closed) {
            return completedFuture(new Reply.Unavailable("member '" + settings.name() + "' is stopping"));
        }
        bytesSinceSnapshot = 0;
        CompletableFuture<Reply> reply = writing.thenApplyAsync(idle -> compactOnRequest(), executor);
        writing = reply.handle((result, failure) -> null);
        return reply;
    }

    private Reply compactOnRequest() {
        Capture capture = state.get();
        long index = capture.position().getIndex();
        if (index >= 0) {
            compact(capture);
        }
        String failure = problem;
        if (failure != null) {
            return new Reply.Unavailable(failure);
        }
        return index >= 0 && files.latestIndex() >= index
                ? new Reply.Done()
                : new Reply.Unavailable("member '" + settings.name() + "' is still receiving the state");
    }

    /** Refuses further requests, because the next server may use the same directory. */
    synchronized void refuseRequests() {
        closed = true;
    }

    /** Waits for a running write. */
    void awaitIdle() {
        writing.join();
    }

    private synchronized void start() {
        if (writing.isDone()) {
            bytesSinceSnapshot = 0;
            Capture capture = state.get();
            writing = CompletableFuture.runAsync(() -> compact(capture), executor);
        }
    }

    private void compact(Capture capture) {
        try {
            files.write(capture.snapshot(), capture.position());
            problem = null;
            purge.accept(oldestNeededSnapshot() - RETAINED_ENTRIES);
        } catch (IOException | RuntimeException e) {
            problem = "the log grows because the latest snapshot failed: " + e;
            RaftLogEvent.SNAPSHOT_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Raft member '{}' cannot write a snapshot to {}", settings.name(), settings.directory());
        }
    }

    private synchronized long oldestNeededSnapshot() {
        return loans.stream().mapToLong(loan -> loan.snapshot.getIndex()).reduce(files.latestIndex(), Math::min);
    }

    /** Lends the latest snapshot. The log keeps the entries after it, which the receiver needs next. */
    @SuppressWarnings("ReferenceEquality") // a rewritten file has the same index and name
    synchronized Loan borrow() throws IOException {
        SingleFileSnapshotInfo snapshot = requireNonNull(files.getLatestSnapshot());
        if (snapshot == damaged) {
            start();
            throw new IOException("the snapshot is damaged, and its replacement is not written yet");
        }
        Loan loan = new Loan(snapshot);
        loans.add(loan);
        return loan;
    }

    /** Reads a snapshot file for one transfer. If the file turns out to be damaged, the member writes a new one. */
    final class Loan implements Closeable {

        private final SingleFileSnapshotInfo snapshot;
        private final MessageDigest checksum = MD5FileUtil.newMD5();
        private @Nullable InputStream in;
        private long remaining;

        private Loan(SingleFileSnapshotInfo snapshot) {
            this.snapshot = snapshot;
            this.remaining = snapshot.getFile().getFileSize();
        }

        SingleFileSnapshotInfo snapshot() {
            return snapshot;
        }

        /** Returns the next bytes. It returns the last ones only if the whole file matches its checksum. */
        byte[] read(int limit) throws IOException {
            try {
                return readAndVerify((int) Math.min(limit, remaining));
            } catch (ClosedByInterruptException e) {
                throw e;
            } catch (IOException e) {
                replace(e);
                throw e;
            }
        }

        private byte[] readAndVerify(int length) throws IOException {
            Path file = snapshot.getFile().getPath();
            if (in == null) {
                in = Files.newInputStream(file);
            }
            byte[] bytes = in.readNBytes(length);
            checksum.update(bytes);
            remaining -= length;
            if (bytes.length < length
                    || (remaining == 0
                            && !MD5Hash.newInstance(checksum.digest())
                                    .equals(snapshot.getFile().getFileDigest()))) {
                throw new IOException("snapshot " + file + " does not match its checksum");
            }
            return bytes;
        }

        @SuppressWarnings("ReferenceEquality") // a newer snapshot may have deleted the file
        private void replace(IOException cause) {
            if (snapshot == files.getLatestSnapshot()) {
                damaged = snapshot;
                RaftLogEvent.SNAPSHOT_DAMAGED
                        .on(log)
                        .log("Raft member '{}' replaces its damaged snapshot: {}", settings.name(), cause.toString());
                start();
            }
        }

        @Override
        public void close() {
            synchronized (Compaction.this) {
                loans.remove(this);
            }
            IOUtils.cleanup(log, in);
        }
    }
}
