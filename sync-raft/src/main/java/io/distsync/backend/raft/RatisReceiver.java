package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.SnapshotFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.jspecify.annotations.Nullable;

/** Passes the Raft messages of one call to Ratis, and prepares those that Ratis would mishandle. */
final class RatisReceiver<Q> extends SimpleForwardingServerCallListener<Q> {

    /* Threads. gRPC serialises the callbacks of a call. Ratis stores each chunk within onMessage(). */

    /** Forcing a whole snapshot at its end would delay the last reply beyond the leader's patience. */
    private static final int CHUNKS_PER_FORCE = 32;

    private final ServerCall<Q, ?> call;
    private final RunningGroup group;
    private final SnapshotFiles files;

    private @Nullable String transfer;
    private boolean unnecessary;
    private boolean refused;

    RatisReceiver(ServerCall<Q, ?> call, ServerCall.Listener<Q> ratis, RunningGroup group) {
        super(ratis);
        this.call = call;
        this.group = group;
        this.files = group.machine().getStateMachineStorage();
    }

    @Override
    @SuppressWarnings("unchecked") // a prepared message has the type of the message
    public void onMessage(Q message) {
        if (refused) {
            return;
        }
        try {
            if (message instanceof InstallSnapshotRequestProto chunk) {
                super.onMessage((Q) prepare(chunk));
            } else if (message instanceof AppendEntriesRequestProto batch) {
                group.configuration().append(batch, prepared -> super.onMessage((Q) prepared));
            } else {
                super.onMessage(message);
            }
        } catch (IOException | UncheckedIOException e) {
            refuse(Status.ABORTED.withDescription(e.toString()));
        } catch (StatusException busy) {
            refuse(busy.getStatus());
        }
    }

    private void refuse(Status status) {
        refused = true;
        call.close(status, new Metadata());
    }

    private InstallSnapshotRequestProto prepare(InstallSnapshotRequestProto chunk) throws IOException, StatusException {
        int number = chunk.getSnapshotChunk().getRequestIndex();
        transfer = chunk.getSnapshotChunk().getRequestId();
        if (number == 0) {
            begin(chunk);
        } else if (number % CHUNKS_PER_FORCE == 0) {
            files.forceTransfer(transfer);
        }
        return (unnecessary ? ConfigurationGuard.withoutEffect(chunk) : chunk)
                .toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }

    /**
     * The log worker of Ratis fails if a snapshot overtakes a pending write, or replaces only a part of the log. Ratis also
     * never loads a snapshot that it installs while it loads the previous one.
     */
    private void begin(InstallSnapshotRequestProto firstChunk) throws IOException, StatusException {
        unnecessary =
                group.holds(TermIndex.valueOf(firstChunk.getSnapshotChunk().getTermIndex()));
        if (unnecessary) {
            return;
        }
        // After an installation, the flush index stays at the snapshot although no write is pending.
        if (group.machine().isPaused() || (group.isFlushing() && group.flushIndex() != group.snapshotIndex())) {
            throw Status.UNAVAILABLE
                    .withDescription("this member is still loading or writing")
                    .asException();
        }
        group.configuration().adopt(firstChunk);
    }

    @Override
    public void onHalfClose() {
        if (!refused) {
            super.onHalfClose();
        }
    }

    @Override
    public void onCancel() {
        discardTransfer();
        super.onCancel();
    }

    @Override
    public void onComplete() {
        discardTransfer();
        super.onComplete();
    }

    private void discardTransfer() {
        if (transfer != null) {
            files.discardTransfer(transfer);
        }
    }
}
