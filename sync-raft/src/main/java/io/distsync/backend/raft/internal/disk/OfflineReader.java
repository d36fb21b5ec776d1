package io.distsync.backend.raft.internal.disk;

import io.distsync.backend.Page;
import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.state.LogRecord;
import io.distsync.backend.raft.internal.state.StateSnapshot;
import io.distsync.backend.raft.internal.state.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds the state from a member's files, without a server and without writing. */
public final class OfflineReader {

    private static final Logger log = LoggerFactory.getLogger(OfflineReader.class);

    private final Path storage;
    private final Topics topics;
    private final TermIndex snapshot;

    /** The entries that no later entry has reported as committed yet. */
    private final Deque<LogEntryProto> unconfirmed = new ArrayDeque<>();

    private TermIndex end;
    private Instant lastWritten;

    /**
     * The state after all entries of a log.
     *
     * @param end the last entry
     * @param lastWritten the leader's wall clock in the last proposal, or the time of the snapshot if it contains that proposal
     * @param unconfirmed the number of proposals that the member does not know to be committed
     */
    public record WholeLog(Topics topics, TermIndex end, Instant lastWritten, long unconfirmed) {}

    private OfflineReader(Path storage) throws IOException {
        MemberDirectory.checkLogExists(storage);
        Optional<Path> file = new SnapshotFiles(storage).findLatest();
        this.storage = storage;
        this.topics = new Topics(file.isPresent() ? SnapshotFiles.read(file.get()) : StateSnapshot.EMPTY);
        this.snapshot = file.map(SnapshotFiles::positionOf).orElse(TermIndex.valueOf(0, -1));
        this.end = snapshot;
        this.lastWritten = Files.getLastModifiedTime(file.orElse(storage)).toInstant();
    }

    /** Returns the committed entries of a topic. The page has {@code more} if the replay ended at a damaged log entry. */
    public static Page read(Path directory, String topic) {
        try {
            Identity identity = MemberDirectory.readIdentity(directory);
            FormedCluster cluster = identity == null ? null : identity.cluster();
            return cluster == null ? Page.NOTHING : new OfflineReader(cluster.storage(directory)).read(topic);
        } catch (IOException | RuntimeException e) {
            throw new UncheckedIOException(
                    "cannot read the Raft directory " + directory + ": " + e.getMessage(), IOUtils.asIOException(e));
        }
    }

    private Page read(String topic) throws IOException {
        try {
            replayConfirmed();
            return topics.entries(topic);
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
            Page intact = topics.entries(topic);
            return new Page(intact.head(), intact.entries(), true);
        }
    }

    /**
     * Applies the whole log. A member learns of a commit after the client does, so the unconfirmed entries may be acknowledged
     * ones. Each log is a history that some leader has ordered, so the state is consistent either way.
     */
    public static WholeLog readWholeLog(Path storage) throws IOException {
        OfflineReader reader = new OfflineReader(storage);
        reader.replayConfirmed();
        reader.applyUpTo(new AppliedMark(storage).read());
        int unconfirmed = reader.unconfirmed.size();
        reader.applyUpTo(Long.MAX_VALUE);
        return new WholeLog(reader.topics, reader.end, reader.lastWritten, unconfirmed);
    }

    private void replayConfirmed() throws IOException {
        new LogFiles(storage).forEach(snapshot.getIndex(), this::accept);
    }

    /** A crash during the installation of a snapshot leaves the old log, whose entries of an earlier term were never committed. */
    private void accept(LogEntryProto entry) {
        if (entry.getIndex() <= snapshot.getIndex() || entry.getTerm() < snapshot.getTerm()) {
            return;
        }
        end = TermIndex.valueOf(entry);
        if (entry.hasStateMachineLogEntry()) {
            unconfirmed.add(entry);
        } else if (entry.hasMetadataEntry()) {
            applyUpTo(entry.getMetadataEntry().getCommitIndex());
        }
    }

    private void applyUpTo(long index) {
        while (!unconfirmed.isEmpty() && unconfirmed.element().getIndex() <= index) {
            LogEntryProto next = unconfirmed.remove();
            LogRecord content = LogRecord.of(next);
            topics.apply(next.getTerm(), next.getIndex(), content);
            lastWritten = Instant.ofEpochMilli(content.wallMillis());
        }
    }
}
