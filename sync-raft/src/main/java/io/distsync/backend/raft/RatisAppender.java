package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Peer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.TimeoutExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the log to one follower during one term, on a thread of its own.
 *
 * <p>Ratis does not recover from a failed appender. It drops the appender of a new member, so the membership change never
 * ends. It treats any other follower as new from then on, and drops its appender when a later change fails.
 */
final class RatisAppender extends GrpcLogAppender {

    private static final Logger log = LoggerFactory.getLogger(RatisAppender.class);

    private final SnapshotSender snapshots;

    RatisAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, SnapshotSender snapshots) {
        super(server, leader, follower);
        this.snapshots = snapshots;
    }

    @Override
    public void run() throws IOException {
        checkProgressOfNewMember();
        try {
            super.run();
        } catch (InterruptedIOException stopped) {
            throw stopped;
        } catch (IOException | RuntimeException e) {
            if (isRunning()) {
                stepDown(e);
            }
        }
    }

    /** Sends the snapshot that the follower needs, and then reports that it needs none. */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        snapshots.sendWhile(this, () -> super.shouldInstallSnapshot() != null);
        return null;
    }

    /** Returns no batch if a purge has just removed its first entry. The next round sends a snapshot instead. */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        try {
            AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
            return request == null || heartbeat || request.getEntriesCount() > 0
                    ? request
                    : repeatLastEntryIfUnacknowledged(callId).orElse(request);
        } catch (RaftLogIOException e) {
            if (getFollower().getNextIndex() < getRaftLog().getStartIndex()) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Returns a batch that replaces a heartbeat if the reply to the last entry was lost. Ratis would wait for the reply to a
     * later entry, because a heartbeat acknowledges nothing. A new leader accepts no writes until its first entry is
     * committed, so it would keep its role without ever serving.
     */
    private Optional<AppendEntriesRequestProto> repeatLastEntryIfUnacknowledged(long callId) throws RaftLogIOException {
        long last = getRaftLog().getNextIndex() - 1;
        boolean lost = !hasPendingDataRequests()
                && getFollower().getNextIndex() == last + 1
                && getFollower().getMatchIndex() < last;
        if (!lost || last <= getRaftLog().getLastCommittedIndex()) { // a follower refuses a committed entry
            return Optional.empty();
        }
        TermIndex previous = getPrevious(last);
        LogEntryProto entry = getRaftLog().get(last);
        // A purge may have removed either. Without the previous entry, the follower would not compare the logs.
        if (entry == null || (previous == null && last > RaftLog.LEAST_VALID_LOG_INDEX)) {
            return Optional.empty();
        }
        return Optional.of(
                getLeaderState().newAppendEntriesRequestProto(getFollower(), List.of(entry), previous, callId));
    }

    /**
     * Makes Ratis notice a new member that has stopped replying. By itself, Ratis checks only after a reply of that member
     * or while nobody writes.
     */
    private void checkProgressOfNewMember() {
        if (isRunning() && getLeaderState().isFollowerBootstrapping(getFollower())) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
            TimeoutExecutor.getInstance()
                    .onTimeout(
                            getServer().properties().minRpcTimeout(),
                            this::checkProgressOfNewMember,
                            log,
                            () -> "Cannot check the progress of " + getFollowerId());
        }
    }

    /** Ends the term. The next leader starts with new appenders, and a new member asks it for admission. */
    private void stepDown(Exception cause) throws IOException {
        RaftServer.Division server = getServer();
        RaftLogEvent.REPLICATION_FAILED
                .on(log)
                .setCause(cause)
                .log(
                        "Raft member '{}' steps down, because it cannot send its log to '{}'",
                        Peer.nameOf(server.getId().toString()),
                        Peer.nameOf(getFollowerId().toString()));
        var request = new TransferLeadershipRequest(
                ClientId.randomId(),
                server.getId(),
                server.getMemberId().getGroupId(),
                getCallId(),
                null,
                server.properties().maxRpcTimeoutMs());
        // A leader that steps down waits for its appenders, so this thread must not wait for the reply.
        var unused = server.getRaftServer().transferLeadershipAsync(request);
    }
}
