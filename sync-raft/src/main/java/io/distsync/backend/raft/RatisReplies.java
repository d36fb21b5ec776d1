package io.distsync.backend.raft;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.raftlog.RaftLog;

/** Corrects two replies of Ratis before they leave this member. */
final class RatisReplies {

    private RatisReplies() {}

    /**
     * Returns the reply to send.
     *
     * @param flushIndex the last entry that this member has forced to disk
     */
    static Object correct(Object reply, long flushIndex) {
        if (reply instanceof RequestVoteReplyProto vote) {
            // Ratis orders a removed member to shut down. It must keep running, so that an operator can add it again.
            return vote.toBuilder().setShouldShutdown(false).build();
        }
        if (reply instanceof AppendEntriesReplyProto append
                && append.getResult() == AppendResult.SUCCESS
                && append.getMatchIndex() > flushIndex) {
            // Ratis acknowledges a repeated entry while the first copy is only in memory. The leader must ask again.
            return append.toBuilder()
                    .setResult(AppendResult.INCONSISTENCY)
                    .setNextIndex(flushIndex + 1)
                    .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                    .build();
        }
        return reply;
    }
}
