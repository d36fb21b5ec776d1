package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Failures of the leader's thread for one follower. Constant writes matter, because Ratis recovers when it is idle. */
@FullBuildTest
class RaftAppenderTest {

    private final TestCluster cluster = new TestCluster("a", "b", "c")
            .with(builder -> builder.requestTimeout(Duration.ofSeconds(3)).snapshotThresholdBytes(64 << 10))
            .startAll();
    private final String leader = cluster.leader();
    private final String follower = cluster.others(leader).get(0);
    private final AtomicBoolean writing = new AtomicBoolean(true);
    private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);

    @AfterEach
    void close() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        writing.set(false);
        try (cluster) {
            answer(writes);
        }
    }

    @Test
    void appenderYieldsNoBatchForAPurgedEntry() throws IOException {
        RaftSyncBackend member = cluster.member(leader);
        TopicStateMachine machine = cluster.group(leader).machine();
        RaftServer.Division server = machine.getServer().join().getDivision(machine.getGroupId());
        eventually().until(() -> {
            put(member, "filler", "x".repeat(10_000));
            return server.getRaftLog().getStartIndex() > 0;
        });
        FollowerInfo atFirstEntry = stub(FollowerInfo.class, server.getPeer());
        LeaderState state = stub(LeaderState.class, server.getPeer());
        LogAppender appender = server.getRaftServer().getFactory().newLogAppender(server, state, atFirstEntry);

        assertThat(appender.newAppendEntriesRequest(1, false)).isNull();
    }

    @Test
    @DisplayName("A6: a member replaces its predecessor although its appender fails")
    void replacementJoinsAfterItsAppenderFailed() {
        put(cluster.member(leader), "key", "1");
        RaftMembership before = cluster.group(leader).membership();
        cluster.stop(follower);
        cluster.erase(follower);
        keepWriting();
        AtomicBoolean failed = onFirstBatchFor(id -> before.withId(id).isEmpty(), RaftAppenderTest::fail);

        assertThat(value(cluster.start(follower), "key")).isEqualTo("1");
        assertThat(failed).isTrue();
    }

    @Test
    @DisplayName("A6: a new member that stops while it catches up does not block later changes")
    void additionEndsWhenTheNewMemberStops() {
        keepWriting();
        failToAddAMember();

        retrying(() -> cluster.member(leader).removeMember(follower));
        assertThat(cluster.group(leader).membership().peers()).hasSize(2);
    }

    @Test
    void followerWhoseAppenderFailedOutlastsAFailedAddition() {
        AtomicBoolean failed = onFirstBatchFor(cluster.group(follower).self().id()::equals, RaftAppenderTest::fail);
        put(cluster.member(leader), "key", "1");
        eventually().untilTrue(failed);
        assertThat(value(cluster.member(follower), "key")).isEqualTo("1");
        failToAddAMember();

        put(cluster.member(leader), "key", "2");
        assertThat(value(cluster.member(follower), "key")).isEqualTo("2");
    }

    private void failToAddAMember() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        AtomicBoolean began = onFirstBatchFor(id -> Peer.nameOf(id).equals("d"), () -> answer(stopped));
        String address = cluster.assignAddress("d");
        cluster.start("d");
        cluster.awaitProblem("d", "add it as a member");

        CompletionStage<Void> addition = cluster.member(leader).addMember("d", address);
        eventually().untilTrue(began);
        cluster.stop("d");
        stopped.complete(null);

        assertThatThrownBy(() -> answer(addition)).isInstanceOf(OutcomeUnknownException.class);
    }

    private void keepWriting() {
        RaftSyncBackend member = cluster.member(leader);
        writes = CompletableFuture.runAsync(
                () -> {
                    while (writing.get()) {
                        put(member, "load", "1");
                    }
                },
                task -> new Thread(task).start());
    }

    /** Runs the action once on the thread of the appender. Returns whether it has started. */
    private static AtomicBoolean onFirstBatchFor(Predicate<String> id, Runnable action) {
        AtomicBoolean started = new AtomicBoolean();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (local, remote, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto batch
                    && batch.getEntriesCount() > 0
                    && id.test(batch.getServerRequest().getReplyId().toStringUtf8())
                    && started.compareAndSet(false, true)) {
                action.run();
            }
            return true;
        });
        return started;
    }

    /** Returns an object that answers with the peer, its id, the current time or the index 0. */
    private static <T> T stub(Class<T> type, RaftPeer peer) {
        Map<Class<?>, Object> answers = Map.of(RaftPeer.class, peer, RaftPeerId.class, peer.getId(), long.class, 0L);
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getReturnType() == Timestamp.class
                        ? Timestamp.currentTime()
                        : answers.get(method.getReturnType())));
    }

    private static void fail() {
        throw new IllegalStateException("injected");
    }
}
