package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.MemberDirectory;
import io.distsync.internal.message.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** One attempt to send a snapshot file in the protocol of Ratis. It blocks, and an interrupt ends it at once. */
final class SnapshotTransfer {

    /* Threads. One thread sends. I/O threads put the replies and the final status into the queue. */

    private static final int CHUNK_BYTES = 1 << 20;
    private static final int CHUNKS_IN_FLIGHT = 8;

    /** Thrown if the member does not accept the call, usually because it is stopped. */
    static final class UnreachableException extends IOException {

        private static final long serialVersionUID = 1L;

        UnreachableException(Status status) {
            super(status.asException());
        }
    }

    private final ClientCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> call;
    private final InstallSnapshotRequestProto header;
    private final Duration timeout;
    private final Runnable onReply;
    private final String id = UUID.randomUUID().toString();
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    private int sent;
    private int confirmed;

    SnapshotTransfer(ManagedChannel channel, InstallSnapshotRequestProto header, Duration timeout, Runnable onReply) {
        this.call = channel.newCall(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT);
        this.header = header;
        this.timeout = timeout;
        this.onReply = onReply;
    }

    /** Returns the reply that ends the transfer: installed, already installed or not leader. */
    InstallSnapshotReplyProto send(Compaction.Loan loan) throws IOException, InterruptedException {
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(InstallSnapshotReplyProto reply) {
                        events.add(reply);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        events.add(status);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        boolean ended = false;
        try {
            InstallSnapshotReplyProto reply = sendChunks(loan);
            call.halfClose();
            ended = true;
            return reply;
        } finally {
            if (!ended) {
                call.cancel("the transfer failed", null);
            }
        }
    }

    private InstallSnapshotReplyProto sendChunks(Compaction.Loan loan) throws IOException, InterruptedException {
        long size = loan.snapshot().getFile().getFileSize();
        while (true) {
            // The first chunk travels alone, because the member may be stopped or may need nothing.
            while (offset() < size && sent - confirmed < (confirmed == 0 ? 1 : CHUNKS_IN_FLIGHT)) {
                call.sendMessage(chunk(loan.snapshot(), loan.read(CHUNK_BYTES)));
                sent++;
            }
            InstallSnapshotReplyProto reply = awaitReply();
            if (reply.getResult() != InstallSnapshotResult.SUCCESS || (offset() >= size && confirmed == sent)) {
                return reply;
            }
        }
    }

    private long offset() {
        return (long) sent * CHUNK_BYTES;
    }

    private InstallSnapshotRequestProto chunk(SingleFileSnapshotInfo snapshot, byte[] data) {
        FileInfo file = snapshot.getFile();
        boolean last = offset() + data.length == file.getFileSize();
        InstallSnapshotRequestProto.Builder request = header.toBuilder();
        request.getSnapshotChunkBuilder()
                .setRequestId(id)
                .setRequestIndex(sent)
                .setTermIndex(snapshot.getTermIndex().toProto())
                .setTotalSize(file.getFileSize())
                .setDone(last)
                .addFileChunks(FileChunkProto.newBuilder()
                        .setFilename(
                                MemberDirectory.SNAPSHOTS + "/" + file.getPath().getFileName())
                        .setFileDigest(ByteString.copyFrom(file.getFileDigest().getDigest()))
                        .setChunkIndex(sent)
                        .setOffset(offset())
                        .setData(UnsafeByteOperations.unsafeWrap(data))
                        .setDone(last));
        return request.build();
    }

    private InstallSnapshotReplyProto awaitReply() throws IOException, InterruptedException {
        Object event = events.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (event instanceof InstallSnapshotReplyProto reply) {
            confirmed++;
            onReply.run();
            return switch (reply.getResult()) {
                case SUCCESS, ALREADY_INSTALLED, NOT_LEADER -> reply;
                default -> throw new IOException("the member replied " + reply.getResult());
            };
        }
        if (event instanceof Status status) {
            throw confirmed == 0 && status.getCode() == Status.Code.UNAVAILABLE
                    ? new UnreachableException(status)
                    : new IOException(status.getCode() + ": " + status.getDescription());
        }
        throw new IOException("no reply within " + Text.of(timeout));
    }
}
