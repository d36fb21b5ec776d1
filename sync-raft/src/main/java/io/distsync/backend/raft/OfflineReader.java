package io.distsync.backend.raft;

import io.distsync.backend.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds the state from a member's files, without a server and without writing. */
final class OfflineReader {

    private static final Logger log = LoggerFactory.getLogger(OfflineReader.class);

    private final Topics topics;
    private final long snapshotIndex;

    /** The entries that no later entry has reported as committed yet. */
    private final Deque<LogEntryProto> unconfirmed = new ArrayDeque<>();

    private OfflineReader(StateSnapshot snapshot, long snapshotIndex) {
        this.topics = new Topics(snapshot);
        this.snapshotIndex = snapshotIndex;
    }

    /** Returns the entries of a topic. The page has {@code more} if the replay ended at a damaged log entry. */
    static Page read(Path directory, String topic) {
        try {
            Identity identity = MemberDirectory.readIdentity(directory);
            FormedCluster cluster = identity == null ? null : identity.cluster();
            if (cluster != null) {
                MemberDirectory.checkLogExists(cluster.storage(directory));
            }
            return cluster == null ? Page.NOTHING : replay(cluster.storage(directory), topic);
        } catch (IOException | RuntimeException e) {
            throw new UncheckedIOException(
                    "cannot read the Raft directory " + directory + ": " + e.getMessage(), IOUtils.asIOException(e));
        }
    }

    private static Page replay(Path storage, String topic) throws IOException {
        Optional<Path> file = new SnapshotFiles(storage).findLatest();
        OfflineReader reader = file.isPresent()
                ? new OfflineReader(SnapshotFiles.read(file.get()), SnapshotFiles.indexOf(file.get()))
                : new OfflineReader(StateSnapshot.EMPTY, -1);
        try {
            new LogFiles(storage).forEach(reader.snapshotIndex, reader::accept);
            return reader.topics.entries(topic);
        } catch (DamageException damage) {
            if (damage.entryIndex() < 0) {
                throw damage;
            }
            RaftLogEvent.OFFLINE_READ_INCOMPLETE
                    .on(log)
                    .log(
                            "The offline read of topic '{}' lacks all changes from log entry {} on: {}",
                            topic,
                            damage.entryIndex(),
                            damage.getMessage());
            Page intact = reader.topics.entries(topic);
            return new Page(intact.head(), intact.entries(), true);
        }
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
