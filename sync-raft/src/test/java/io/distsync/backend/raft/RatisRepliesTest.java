package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.junit.jupiter.api.Test;

class RatisRepliesTest {

    @Test
    void memberAcknowledgesOnlyEntriesOnItsDisk() {
        AppendEntriesReplyProto acknowledgement = append(AppendResult.SUCCESS, 7, 8);

        assertThat(RatisReplies.correct(acknowledgement, 7)).isSameAs(acknowledgement);
        assertThat(RatisReplies.correct(acknowledgement, 6)).isEqualTo(append(AppendResult.INCONSISTENCY, -1, 7));
    }

    @Test
    void heartbeatSucceedsWhileTheDiskIsBehind() {
        AppendEntriesReplyProto heartbeat = append(AppendResult.SUCCESS, -1, 8);

        assertThat(RatisReplies.correct(heartbeat, -1)).isSameAs(heartbeat);
    }

    @Test
    void voteNeverOrdersAShutdown() {
        RequestVoteReplyProto vote =
                RequestVoteReplyProto.newBuilder().setTerm(3).build();

        assertThat(RatisReplies.correct(vote.toBuilder().setShouldShutdown(true).build(), 0))
                .isEqualTo(vote);
    }

    private static AppendEntriesReplyProto append(AppendResult result, long matchIndex, long nextIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(result)
                .setMatchIndex(matchIndex)
                .setNextIndex(nextIndex)
                .build();
    }
}
