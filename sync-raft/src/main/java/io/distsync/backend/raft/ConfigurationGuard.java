package io.distsync.backend.raft;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps Ratis from falling back to a configuration that is older than this member's log. The voters of such a
 * configuration may have left the cluster, and could elect a second leader.
 *
 * <p>Ratis forgets the newest configuration in four cases:
 *
 * <ul>
 *   <li>Each chunk of a snapshot removes the leader's configuration and adds it again, outside the server's lock.
 *   <li>That configuration may be newer than the snapshot, and the next log entry then removes it.
 *   <li>A batch that replaces conflicting entries loses its own configurations together with theirs.
 *   <li>A repeated batch removes the configurations of later entries, although these entries stay in the log.
 * </ul>
 */
final class ConfigurationGuard {

    /* Threads. RPC threads call, and the calls block. The monitor orders the messages of different leaders. */

    private final RaftServer.Division division;

    ConfigurationGuard(RaftServer.Division division) {
        this.division = division;
    }

    /**
     * Gives the leader's configuration to Ratis before the first chunk of a snapshot, at the index of the snapshot. The
     * configuration is then on disk before the snapshot, and no later entry removes it. A configuration that is newer
     * than the log is safe, because its majority has a longer log and would not elect this member.
     */
    synchronized void adopt(InstallSnapshotRequestProto firstChunk) throws IOException {
        // Ratis would adopt the configuration of a deposed leader too.
        if (firstChunk.hasLastRaftConfigurationLogEntryProto()
                && firstChunk.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
            InstallSnapshotRequestProto.Builder request = withoutEffect(firstChunk).toBuilder();
            request.getLastRaftConfigurationLogEntryProtoBuilder()
                    .setIndex(firstChunk.getSnapshotChunk().getTermIndex().getIndex());
            division.getRaftServer().installSnapshot(request.build());
        }
    }

    /** Returns a chunk that Ratis confirms as already installed. */
    static InstallSnapshotRequestProto withoutEffect(InstallSnapshotRequestProto chunk) {
        InstallSnapshotRequestProto.Builder request = chunk.toBuilder();
        request.getSnapshotChunkBuilder()
                .clearFileChunks()
                .getTermIndexBuilder()
                .setIndex(RaftLog.INVALID_LOG_INDEX);
        return request.build();
    }

    /** Delivers a batch in a way that keeps every configuration of the resulting log. */
    void append(AppendEntriesRequestProto batch, Consumer<AppendEntriesRequestProto> delivery) throws IOException {
        List<LogEntryProto> entries = batch.getEntriesList();
        if (entries.isEmpty()) {
            delivery.accept(batch); // a heartbeat must not wait for a batch
            return;
        }
        synchronized (this) {
            TermIndex last = TermIndex.valueOf(entries.get(entries.size() - 1));
            if (repeatsEntriesBeforeConfiguration(entries.get(0).getIndex(), last)) {
                // The batch becomes a heartbeat. The reply to a later batch acknowledges its entries.
                delivery.accept(batch.toBuilder()
                        .clearEntries()
                        .setPreviousLog(last.toProto())
                        .build());
                return;
            }
            if (entries.stream().anyMatch(LogEntryProto::hasConfigurationEntry)) {
                removeConflicts(batch);
            }
            delivery.accept(batch);
        }
    }

    /** A batch that starts with a committed entry is harmless, because Ratis refuses it. */
    private boolean repeatsEntriesBeforeConfiguration(long firstIndex, TermIndex last) {
        RaftLog log = division.getRaftLog();
        return firstIndex > log.getLastCommittedIndex()
                && last.getIndex() < division.getRaftConf().getLogEntryIndex()
                && log.contains(last);
    }

    private void removeConflicts(AppendEntriesRequestProto batch) throws IOException {
        int conflict = firstConflict(batch.getEntriesList());
        if (conflict >= 0) {
            // Ratis refuses a batch that starts with a committed entry, so this one must not commit anything.
            division.getRaftServer()
                    .appendEntries(batch.toBuilder()
                            .clearEntries()
                            .addAllEntries(batch.getEntriesList().subList(0, conflict + 1))
                            .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                            .build());
        }
    }

    private int firstConflict(List<LogEntryProto> entries) {
        for (int i = 0; i < entries.size(); i++) {
            TermIndex stored = division.getRaftLog().getTermIndex(entries.get(i).getIndex());
            if (stored != null && stored.getTerm() != entries.get(i).getTerm()) {
                return i;
            }
        }
        return -1;
    }
}
