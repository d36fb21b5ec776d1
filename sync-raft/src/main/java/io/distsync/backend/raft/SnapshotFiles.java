package io.distsync.backend.raft;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot files of a member, in the layout that Ratis sends to other members. */
final class SnapshotFiles extends SimpleStateMachineStorage {

    /*
     * Threads. One thread writes snapshots. Ratis may replace the whole snapshot directory at the same time, so the
     * writer uses a file outside of it, and the monitor separates publication from installation.
     */

    private static final Logger log = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final SnapshotRetentionPolicy KEEP_TWO = new SnapshotRetentionPolicy() {
        @Override
        public int getNumSnapshotsRetained() {
            return 2;
        }
    };

    private static final String TEMPORARY = "snapshot.tmp";

    private final Path root;
    private volatile @Nullable SingleFileSnapshotInfo latest;
    private boolean installing;

    SnapshotFiles(Path root) {
        this.root = root;
    }

    /** Reads a snapshot file after verifying its checksum. */
    static Snapshot read(Path file) throws IOException {
        if (!MD5FileUtil.computeMd5ForFile(file.toFile()).equals(MD5FileUtil.readStoredMd5ForFile(file.toFile()))) {
            throw new IOException("snapshot " + file + " does not match its checksum");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Snapshot.readFrom(in);
        }
    }

    /** Deletes the remains of interrupted transfers and writes, while no server runs. */
    void deleteIncomplete() throws IOException {
        FileUtils.deleteFully(getTmpDir());
        Files.deleteIfExists(root.resolve(TEMPORARY));
    }

    /** Deletes the remains of one transfer. Ratis uses a new directory for each attempt and keeps those that fail. */
    synchronized void discardTransfer(String requestId) {
        try {
            for (Path transfer : DurableFiles.list(getTmpDir().toPath())) {
                if (transfer.toFile().getName().equals("snapshot-" + requestId)) {
                    FileUtils.deleteFully(transfer);
                }
            }
        } catch (IOException e) {
            log.debug("The files of a snapshot transfer remain until the next start", e);
        }
    }

    @Override
    public File getTmpDir() {
        return root.resolve("tmp").toFile();
    }

    /** Returns the known snapshot. The inherited method lists the directory on each call while there is none. */
    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return latest;
    }

    long latestIndex() {
        SingleFileSnapshotInfo snapshot = latest;
        return snapshot == null ? -1 : snapshot.getIndex();
    }

    long latestBytes() {
        SingleFileSnapshotInfo snapshot = latest;
        return snapshot == null ? 0 : snapshot.getFile().getFileSize();
    }

    /** Reads the latest snapshot in the directory, and ends an installation. */
    synchronized Snapshot load() throws IOException {
        DurableFiles.force(root);
        SingleFileSnapshotInfo snapshot = loadLatestSnapshot();
        latest = snapshot;
        installing = false;

        return snapshot == null ? Snapshot.EMPTY : read(snapshot.getFile().getPath());
    }

    /** Forces a received snapshot to disk. Ratis omits this step before it deletes the log. */
    synchronized void beginInstallation() throws IOException {
        DurableFiles.forceAll(getTmpDir().toPath());
        installing = true;
    }

    /** Stores a snapshot, unless the leader has sent a newer one in the meantime. */
    void write(Snapshot snapshot, TermIndex position) throws IOException {
        Path temporary = root.resolve(TEMPORARY);
        try {
            MD5Hash checksum;
            try (OutputStream out = Files.newOutputStream(temporary)) {
                checksum = snapshot.writeTo(out);
            }
            DurableFiles.force(temporary);
            publish(temporary, checksum, position);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private synchronized void publish(Path temporary, MD5Hash checksum, TermIndex position) throws IOException {
        if (!installing && position.getIndex() > latestIndex()) {
            File file = getSnapshotFile(position.getTerm(), position.getIndex());
            MD5FileUtil.saveMD5File(file, checksum);
            DurableFiles.publish(temporary, file.toPath());
            latest = new SingleFileSnapshotInfo(new FileInfo(file.toPath(), checksum), position);
            cleanupOldSnapshots(KEEP_TWO);
        }
    }
}
