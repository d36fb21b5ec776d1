package io.distsync.backend.raft;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.IOUtils;

/** Rebuilds the state from a member's files, without a server and without writing. */
final class OfflineReader {

    private final Topics topics;
    private final long snapshotIndex;

    /** The entries that no later entry has reported as committed yet. */
    private final Deque<LogEntryProto> unconfirmed = new ArrayDeque<>();

    private OfflineReader(Snapshot snapshot) {
        topics = new Topics(snapshot);
        snapshotIndex = snapshot.index();
    }

    static Topics load(Path directory) {
        try {
            Identity identity = MemberDirectory.readIdentity(directory);
            Cluster cluster = identity == null ? null : identity.cluster();
            return cluster == null ? new Topics(Snapshot.EMPTY) : replay(cluster.storage(directory));
        } catch (IOException | RuntimeException e) {
            throw new UncheckedIOException(
                    "cannot read the Raft directory " + directory + ": " + e.getMessage(), IOUtils.asIOException(e));
        }
    }

    private static Topics replay(Path storage) throws IOException {
        OfflineReader reader = new OfflineReader(latestSnapshot(storage));
        LogFiles log = new LogFiles(storage);
        log.checkContinues(reader.snapshotIndex);
        log.forEach(reader::accept);
        return reader.topics;
    }

    private static Snapshot latestSnapshot(Path storage) throws IOException {
        Optional<File> latest = DurableFiles.list(storage.resolve(MemberDirectory.SNAPSHOTS)).stream()
                .map(Path::toFile)
                .filter(file -> SimpleStateMachineStorage.SNAPSHOT_REGEX
                        .matcher(file.getName())
                        .matches())
                .max(Comparator.comparing(SimpleStateMachineStorage::getTermIndexFromSnapshotFile));
        return latest.isPresent() ? SnapshotFiles.read(latest.get().toPath()) : Snapshot.EMPTY;
    }

    private void accept(LogEntryProto entry) {
        if (entry.hasStateMachineLogEntry() && entry.getIndex() > snapshotIndex) {
            unconfirmed.add(entry);
        } else if (entry.hasMetadataEntry()) {
            long committed = entry.getMetadataEntry().getCommitIndex();
            while (!unconfirmed.isEmpty() && unconfirmed.element().getIndex() <= committed) {
                LogEntryProto next = unconfirmed.remove();
                topics.apply(next.getTerm(), next.getIndex(), LogRecord.of(next));
            }
        }
    }
}
