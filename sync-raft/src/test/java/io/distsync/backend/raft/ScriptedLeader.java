package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.state.StateSnapshot;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;

/** Sends chosen Raft messages to a real member, in the name of a stopped one. */
final class ScriptedLeader implements AutoCloseable {

    private final ManagedChannel channel;
    private final RaftRpcRequestProto header;

    ScriptedLeader(String id, Identity receiver) {
        channel = NettyChannelBuilder.forTarget(receiver.self().address())
                .proxyDetector(target -> null)
                .usePlaintext()
                .build();
        RaftRpcRequestProto.Builder builder = RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(id))
                .setReplyId(ByteString.copyFromUtf8(receiver.self().id()));
        builder.getRaftGroupIdBuilder()
                .setId(RaftGroupId.valueOf(requireNonNull(receiver.cluster()).id())
                        .toByteString());
        header = builder.build();
    }

    static LogEntryProto configuration(long term, long index, List<Peer> voters) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        voters.forEach(voter ->
                entry.getConfigurationEntryBuilder().addPeers(voter.toRatis().getRaftPeerProto()));
        return entry.build();
    }

    /** Returns an entry without any effect. */
    static LogEntryProto filler(long term, long index) {
        return LogProtoUtils.toLogEntryProto(0, term, index);
    }

    void append(long term, TermIndex previous, LogEntryProto... entries) {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(term)
                .setPreviousLog(previous.toProto())
                .addAllEntries(List.of(entries))
                .build();
        assertThat(call(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), request)
                        .getResult())
                .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
    }

    /** Sends an empty state in one chunk. */
    InstallSnapshotResult install(TermIndex position, LogEntryProto configuration) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        MD5Hash checksum = StateSnapshot.EMPTY.writeTo(content);
        var request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(position.getTerm())
                .setLastRaftConfigurationLogEntryProto(configuration);
        request.getSnapshotChunkBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .setTermIndex(position.toProto())
                .setDone(true)
                .addFileChunks(FileChunkProto.newBuilder()
                        .setFilename("sm/snapshot." + position.getTerm() + "_" + position.getIndex())
                        .setData(ByteString.copyFrom(content.toByteArray()))
                        .setFileDigest(ByteString.copyFrom(checksum.getDigest()))
                        .setDone(true));
        return call(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), request.build())
                .getResult();
    }

    /** Keeps the stream open until the reply, because Ratis drops the replies of a stream that has ended. */
    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        CompletableFuture<R> reply = new CompletableFuture<>();
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        reply.complete(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        reply.completeExceptionally(status.asRuntimeException());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        try {
            return TestCluster.answer(reply);
        } finally {
            call.halfClose();
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
