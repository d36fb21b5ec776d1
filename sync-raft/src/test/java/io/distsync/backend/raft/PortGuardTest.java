package io.distsync.backend.raft;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@FullBuildTest
@Timeout(120)
class PortGuardTest {

    private final TestCluster cluster = new TestCluster("a");
    private final ManagedChannel channel = NettyChannelBuilder.forTarget(cluster.address("a"))
            .proxyDetector(target -> null)
            .usePlaintext()
            .build();

    @AfterEach
    void close() {
        channel.shutdownNow();
        cluster.close();
    }

    @Test
    @DisplayName("A8: the port does not offer the admin service of Ratis")
    void adminServiceIsHidden() {
        cluster.start("a");

        assertThatThrownBy(() -> AdminProtocolServiceGrpc.newBlockingStub(channel)
                        .groupList(GroupListRequestProto.getDefaultInstance()))
                .hasMessageContaining("PERMISSION_DENIED");
    }

    @Test
    void raftMessagesAreRefusedUntilTheLogIsOpen() {
        cluster.assignAddress("b");
        cluster.start("a");

        assertThatThrownBy(() -> RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                        .requestVote(RequestVoteRequestProto.getDefaultInstance()))
                .hasMessage("UNAVAILABLE: this member has not opened its log");
    }

    @Test
    void interruptedSnapshotTransferLeavesNoFiles() {
        cluster.assignAddress("b");
        cluster.startAll();
        String leader = cluster.member("b").node().router().id();
        cluster.stop("b");
        var call = channel.newCall(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(firstChunk(
                leader, cluster.member("a").node().router().greeting().identity()));
        awaitTransfers(1);

        channel.shutdownNow();

        awaitTransfers(0);
    }

    private void awaitTransfers(int count) {
        eventually()
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(
                        () -> assertThat(cluster.files("a", "snapshot-.*")).hasSize(count));
    }

    private static InstallSnapshotRequestProto firstChunk(String leader, Identity receiver) {
        UUID group = Objects.requireNonNull(receiver.cluster()).id();
        var request = InstallSnapshotRequestProto.newBuilder().setLeaderTerm(100);
        request.getServerRequestBuilder()
                .setRequestorId(ByteString.copyFromUtf8(leader))
                .setReplyId(ByteString.copyFromUtf8(receiver.self().id()))
                .getRaftGroupIdBuilder()
                .setId(RaftGroupId.valueOf(group).toByteString());
        request.getSnapshotChunkBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .addFileChunks(FileChunkProto.newBuilder()
                        .setFilename("sm/snapshot.100_1000")
                        .setData(ByteString.copyFromUtf8("chunk")))
                .getTermIndexBuilder()
                .setTerm(100)
                .setIndex(1000);
        return request.build();
    }
}
