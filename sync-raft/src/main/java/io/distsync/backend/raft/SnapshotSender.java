package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.log.LogEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a follower up to the leader's snapshot, on the thread of the follower's appender.
 *
 * <p>The sender of Ratis takes the server's lock for each chunk, which blocks a leader that steps down. It also waits 24
 * seconds after a failure, and sends a damaged file for ever.
 */
final class SnapshotSender {

    private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);

    private static final Backoff RETRY = new Backoff(Duration.ofMillis(25), Duration.ofMillis(400));

    /** Ratis abandons a new member only when it stops replying, so later attempts do not count as replies. */
    private static final int ATTEMPTS_FOR_A_NEW_MEMBER = 5;

    private static final int REQUEST_TIMEOUTS_PER_REPLY = 5;

    private final Settings settings;
    private final Transport transport;
    private final RaftCounters counters;

    SnapshotSender(Settings settings, Transport transport, RaftCounters counters) {
        this.settings = settings;
        this.transport = transport;
        this.counters = counters;
    }

    /** Repeats the transfer until the follower no longer needs it or the appender stops. */
    void sendWhile(LogAppender appender, BooleanSupplier needed) {
        int attempts = 0;
        int failures = 0;
        try {
            while (needed.getAsBoolean() && appender.isRunning()) {
                try {
                    send(appender, failures < ATTEMPTS_FOR_A_NEW_MEMBER);
                } catch (SnapshotTransfer.UnreachableException e) {
                    log.debug("{} needs a snapshot, but is unreachable", appender.getFollowerId(), e);
                    pause(attempts++);
                } catch (IOException e) {
                    report(appender, e, ++failures);
                    pause(attempts++);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // Ratis stops the appender
        }
    }

    private void send(LogAppender appender, boolean repliesShowProgress) throws IOException, InterruptedException {
        FollowerInfo follower = appender.getFollower();
        TopicStateMachine machine = (TopicStateMachine) appender.getServer().getStateMachine();
        Runnable onReply = () -> {
            if (repliesShowProgress || !appender.getLeaderState().isFollowerBootstrapping(follower)) {
                follower.updateLastRpcResponseTime();
            }
        };
        ManagedChannel channel = transport.connect(follower.getPeer().getAddress());
        try (Compaction.Loan loan = machine.compaction().borrow()) {
            Duration timeout = settings.requestTimeout().multipliedBy(REQUEST_TIMEOUTS_PER_REPLY);
            InstallSnapshotReplyProto reply =
                    new SnapshotTransfer(channel, header(appender), timeout, onReply).send(loan);
            if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
                appender.onFollowerTerm(reply.getTerm());
                throw new IOException("the member has entered term " + reply.getTerm());
            }
            follower.setSnapshotIndex(loan.snapshot().getIndex());
            follower.setAttemptedToInstallSnapshot();
            if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
                counters.snapshotsSent.increment();
            }
        } finally {
            channel.shutdown();
        }
    }

    /** Returns the fields that all chunks share. The appender runs only in its own term. */
    private static InstallSnapshotRequestProto header(LogAppender appender) throws IOException {
        RaftServer.Division server = appender.getServer();
        RaftConfiguration configuration = server.getRaftConf();
        InstallSnapshotRequestProto.Builder header = InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(server.getInfo().getCurrentTerm())
                .setLastRaftConfigurationLogEntryProto(
                        LogProtoUtils.toLogEntryProto(configuration, null, configuration.getLogEntryIndex()));
        if (!appender.isRunning()) {
            throw new IOException("the term has ended");
        }
        header.getServerRequestBuilder()
                .setRequestorId(server.getId().toByteString())
                .setReplyId(appender.getFollowerId().toByteString())
                .getRaftGroupIdBuilder()
                .setId(server.getMemberId().getGroupId().toByteString());
        return header.build();
    }

    private void report(LogAppender appender, IOException failure, int failures) {
        if (!appender.isRunning()) {
            return;
        }
        counters.failedTransfers.increment();
        if (LogEvent.shouldLogOccurrence(failures)) {
            RaftLogEvent.TRANSFER_FAILED
                    .on(log)
                    .log(
                            "Raft member '{}' cannot send its snapshot to '{}' and will retry: {}",
                            settings.name(),
                            Peer.nameOf(appender.getFollowerId().toString()),
                            failure.getMessage());
        }
    }

    /** Blocks the appender, as Ratis does after a failed append. */
    private static void pause(int attempt) throws InterruptedException {
        TimeDuration.valueOf(RETRY.delay(attempt).toMillis(), TimeUnit.MILLISECONDS)
                .sleep();
    }
}
