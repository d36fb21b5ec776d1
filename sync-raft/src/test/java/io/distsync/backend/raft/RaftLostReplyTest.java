package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A follower that the majority needs stores an entry, but its reply does not reach the leader. */
@FullBuildTest
class RaftLostReplyTest {

    private static final String ON_APPEND = "RaftServerImpl.appendEntries";

    /** A new election would hide the fault, so the timeout is too long for a busy machine to cause one. */
    private final TestCluster cluster =
            new TestCluster("a", "b").proxied().with(builder -> builder.electionTimeout(Duration.ofSeconds(4)));

    @AfterEach
    void close() {
        CodeInjectionForTesting.remove(ON_APPEND);
        cluster.close();
    }

    @Test
    void firstLeaderOfAClusterServesAlthoughTheReplyToItsFirstEntryIsLost() {
        AtomicBoolean lost = loseReplyToFirstEntryAfter(0);

        cluster.startAll();

        assertThat(lost).isTrue();
    }

    @Test
    void successorServesAlthoughTheReplyToItsFirstEntryIsLost() {
        String leader = cluster.startAll().leader();
        RaftSyncBackend member = cluster.member(leader);
        put(member, "key", "1");
        AtomicBoolean lost = loseReplyToFirstEntryAfter(member.status().term());

        eventually().until(() -> {
            answer(member.node().router().handOver());
            return lost.get();
        });

        assertThat(value(cluster.member(cluster.leader()), "key")).isEqualTo("1");
    }

    /** Resets the connections of the follower that has just received the entry. Returns whether that has happened. */
    private AtomicBoolean loseReplyToFirstEntryAfter(long term) {
        AtomicBoolean lost = new AtomicBoolean();
        CodeInjectionForTesting.put(ON_APPEND, (follower, leader, arguments) -> {
            AppendEntriesRequestProto batch = (AppendEntriesRequestProto) arguments[1];
            if (batch.getLeaderTerm() > term && batch.getEntriesCount() > 0 && lost.compareAndSet(false, true)) {
                cluster.proxy(Peer.nameOf(follower.toString())).cut();
            }
            return true;
        });
        return lost;
    }
}
