package io.distsync.backend.raft.internal.disk;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.raft.internal.state.StateSnapshot;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
public final class SnapshotFiles extends SimpleStateMachineStorage {

    /*
     * Threads. One thread writes snapshots. Ratis may replace the whole snapshot directory at the same time, so the
     * writer uses a file outside of it, and the monitor separates publication from installation.
     */

    private static final Logger log = LoggerFactory.getLogger(SnapshotFiles.class);
    /** An older snapshot is useless, because the log behind it is purged. */
    private static final SnapshotRetentionPolicy KEEP_ONE = new SnapshotRetentionPolicy() {
        @Override
        public int getNumSnapshotsRetained() {
            return 1;
        }
    };

    private static final String TEMPORARY = "snapshot.tmp";

    private final Path root;
    private volatile @Nullable SingleFileSnapshotInfo latest;
    private boolean installing;

    public SnapshotFiles(Path root) {
        this.root = root;
    }

    /** Reads a snapshot file after verifying its checksum. */
    static StateSnapshot read(Path file) throws IOException {
        if (!MD5FileUtil.computeMd5ForFile(file.toFile()).equals(MD5FileUtil.readStoredMd5ForFile(file.toFile()))) {
            throw new DamageException("snapshot " + file + " does not match its checksum");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return StateSnapshot.readFrom(in);
        }
    }

    /** Deletes the remains of interrupted transfers and writes, while no server runs. */
    void deleteIncomplete() throws IOException {
        FileUtils.deleteFully(getTmpDir());
        Files.deleteIfExists(root.resolve(TEMPORARY));
    }

    /**
     * Returns the latest snapshot file, while no server runs. Ratis installs a snapshot by renaming the old directory and
     * then the new one. After a crash between the two, the renamed directory still matches the log.
     */
    Optional<Path> findLatest() throws IOException {
        Optional<Path> current = latestIn(root.resolve(MemberDirectory.SNAPSHOTS));
        for (Path renamed : renamedDirectories()) {
            current = current.isPresent() ? current : latestIn(renamed);
        }
        return current;
    }

    /** Reverts an interrupted installation. Returns the index of the latest snapshot, or -1. */
    long recover() throws IOException {
        Path snapshots = root.resolve(MemberDirectory.SNAPSHOTS);
        Optional<Path> file = findLatest();
        if (file.isPresent() && !file.get().startsWith(snapshots)) {
            FileUtils.deleteFully(snapshots);
            Files.move(requireNonNull(file.get().getParent()), snapshots);
            DurableFiles.force(root);
        }
        for (Path renamed : renamedDirectories()) {
            FileUtils.deleteFully(renamed);
        }
        return file.map(SnapshotFiles::indexOf).orElse(-1L);
    }

    public static long indexOf(Path file) {
        return positionOf(file).getIndex();
    }

    static TermIndex positionOf(Path file) {
        return getTermIndexFromSnapshotFile(file.toFile());
    }

    private static Optional<Path> latestIn(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .filter(file -> SNAPSHOT_REGEX.matcher(file.toFile().getName()).matches())
                .max(Comparator.comparingLong(SnapshotFiles::indexOf));
    }

    /** Returns the directories that installations have renamed, newest first. */
    private List<Path> renamedDirectories() throws IOException {
        return DurableFiles.list(root).stream()
                .filter(child -> child.toFile().getName().startsWith(MemberDirectory.SNAPSHOTS + ".tmp"))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Forces the part of a snapshot that a transfer has delivered so far. */
    public void forceTransfer(String requestId) throws IOException {
        for (Path transfer : directoriesOf(requestId)) {
            DurableFiles.forceAll(transfer);
        }
    }

    /** Deletes the remains of one transfer. Ratis uses a new directory for each attempt and keeps those that fail. */
    public synchronized void discardTransfer(String requestId) {
        try {
            for (Path transfer : directoriesOf(requestId)) {
                FileUtils.deleteFully(transfer);
            }
        } catch (IOException e) {
            log.debug("The files of a snapshot transfer remain until the next start", e);
        }
    }

    /** Compares names instead of resolving one, because the id comes from the network. */
    private List<Path> directoriesOf(String requestId) throws IOException {
        return DurableFiles.list(getTmpDir().toPath()).stream()
                .filter(transfer -> transfer.toFile().getName().equals("snapshot-" + requestId))
                .toList();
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

    public long latestIndex() {
        SingleFileSnapshotInfo snapshot = latest;
        return snapshot == null ? -1 : snapshot.getIndex();
    }

    public long latestBytes() {
        SingleFileSnapshotInfo snapshot = latest;
        return snapshot == null ? 0 : snapshot.getFile().getFileSize();
    }

    /** Reads the latest snapshot in the directory, and ends an installation. */
    public synchronized StateSnapshot load() throws IOException {
        DurableFiles.force(root);
        SingleFileSnapshotInfo snapshot = loadLatestSnapshot();
        latest = snapshot;
        installing = false;

        return snapshot == null ? StateSnapshot.EMPTY : read(snapshot.getFile().getPath());
    }

    /** Forces a received snapshot to disk. Ratis omits this step before it deletes the log. */
    public synchronized void beginInstallation() throws IOException {
        DurableFiles.forceAll(getTmpDir().toPath());
        installing = true;
    }

    /** Stores a snapshot, even in place of one with the same index, unless the leader has sent a newer one in the meantime. */
    public void write(StateSnapshot snapshot, TermIndex position) throws IOException {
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
        if (!installing && position.getIndex() >= latestIndex()) {
            File file = getSnapshotFile(position.getTerm(), position.getIndex());
            MD5FileUtil.saveMD5File(file, checksum);
            DurableFiles.publish(temporary, file.toPath());
            latest = new SingleFileSnapshotInfo(new FileInfo(file.toPath(), checksum), position);
            cleanupOldSnapshots(KEEP_ONE);
        }
    }
}
