package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Address;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.internal.log.LogEvent;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Filters the calls on a member's port.
 *
 * <ul>
 *   <li>It hides the client and admin services of Ratis, which could append arbitrary bytes or delete the log.
 *   <li>With TLS, it requires a certificate for a member's host. One authority may sign for many applications.
 *   <li>It rejects messages for another Raft id. Ratis ignores the addressee, so the successor at an address would
 *       otherwise vote and acknowledge entries for its predecessor.
 * </ul>
 *
 * <p>The remaining Raft messages pass through a {@link RatisReceiver}, and their replies through {@link RatisReplies}.
 */
final class PortGuard implements ServerInterceptor {

    /* Threads. RPC threads hold the read lock while Ratis receives a message. Only drain() takes the write lock. */

    private static final Logger log = LoggerFactory.getLogger(PortGuard.class);

    private final Settings settings;
    private final ByteString id;
    private final Supplier<Stream<String>> memberAddresses;
    private final Supplier<Optional<RunningGroup>> runningGroup;
    private final AtomicLong rejections = new AtomicLong();
    private final ReadWriteLock deliveries = new ReentrantReadWriteLock();
    private volatile boolean draining;

    PortGuard(
            Settings settings,
            String id,
            Supplier<Stream<String>> memberAddresses,
            Supplier<Optional<RunningGroup>> runningGroup) {
        this.settings = settings;
        this.id = ByteString.copyFromUtf8(id);
        this.memberAddresses = memberAddresses;
        this.runningGroup = runningGroup;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String service = call.getMethodDescriptor().getServiceName();
        boolean raft = RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service);
        if (settings.isStandalone() || !(raft || Transport.SERVICE.equals(service)) || !isFromMember(call)) {
            call.close(
                    Status.PERMISSION_DENIED.withDescription("this port serves only the members of its cluster"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (!raft) {
            return next.startCall(call, headers);
        }
        RunningGroup group = runningGroup.get().orElse(null);
        if (group == null) { // Without the flush index, this member could acknowledge an unwritten entry.
            call.close(Status.UNAVAILABLE.withDescription("this member has not opened its log"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return checkingAddressee(
                call, new RatisReceiver<>(call, next.startCall(correctingReplies(call, group), headers), group));
    }

    /**
     * Returns a filter that closes new connections after {@link #drain}. When gRPC shuts down, it misses a connection that
     * it is just setting up, and Ratis would wait without a limit for that connection to end.
     */
    ServerTransportFilter connections() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                if (draining) {
                    throw Status.UNAVAILABLE
                            .withDescription("the member is stopping")
                            .asRuntimeException();
                }
                return attributes;
            }
        };
    }

    /** Drops further Raft messages and waits for the current ones. A closing server would log each as an error. */
    void drain() {
        draining = true;
        if (Uninterruptibles.tryLockUninterruptibly(deliveries.writeLock(), settings.electionTimeout())) {
            deliveries.writeLock().unlock();
        }
    }

    private boolean deliverUnlessDraining(Runnable delivery) {
        deliveries.readLock().lock();
        try {
            if (draining) {
                return false;
            }
            delivery.run();
            return true;
        } finally {
            deliveries.readLock().unlock();
        }
    }

    private boolean isFromMember(ServerCall<?, ?> call) {
        if (settings.tls() == null) {
            return true;
        }
        CertificateHosts hosts = CertificateHosts.ofPeer(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        boolean member = memberAddresses.get().map(Address::hostOf).anyMatch(hosts::covers);
        if (!member && LogEvent.shouldLogOccurrence(rejections.incrementAndGet())) {
            RaftLogEvent.CALLER_REJECTED
                    .on(log)
                    .log(
                            "Raft member '{}' rejected {}: its certificate names {}, but no member's host",
                            settings.name(),
                            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                            hosts.names());
        }
        return member;
    }

    private <Q> ServerCall.Listener<Q> checkingAddressee(ServerCall<Q, ?> call, ServerCall.Listener<Q> ratis) {
        return new SimpleForwardingServerCallListener<>(ratis) {
            private boolean rejected;

            @Override
            public void onMessage(Q message) {
                if (rejected) {
                    return;
                }
                if (header(message).getReplyId().equals(id)) {
                    rejected = !deliverUnlessDraining(() -> super.onMessage(message));
                } else {
                    rejected = true;
                    call.close(
                            Status.UNAVAILABLE.withDescription("this address now belongs to " + id.toStringUtf8()),
                            new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!rejected) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static RaftRpcRequestProto header(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        }
        if (message instanceof InstallSnapshotRequestProto install) {
            return install.getServerRequest();
        }
        return message instanceof StartLeaderElectionRequestProto start
                ? start.getServerRequest()
                : RaftRpcRequestProto.getDefaultInstance();
    }

    private static <Q, R> ServerCall<Q, R> correctingReplies(ServerCall<Q, R> call, RunningGroup group) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // the correction has the type of the message
            public void sendMessage(R message) {
                if (message instanceof RequestVoteReplyProto vote
                        && vote.getServerReply().getSuccess()) {
                    group.machine().forceVote();
                }
                super.sendMessage((R) RatisReplies.correct(message, group.flushIndex()));
            }
        };
    }
}
