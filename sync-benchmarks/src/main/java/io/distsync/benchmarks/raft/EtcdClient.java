package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.state.AppState;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Empty;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet.Field;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client of etcd's native gRPC API for one counter. It uses the same gRPC library as Raft mode. The field numbers are
 * those of etcd's {@code rpc.proto} and {@code kv.proto}.
 */
final class EtcdClient implements AutoCloseable {

    /* Threads. All threads share the channel and the latest known state. */

    private static final MethodDescriptor<Empty, Empty> RANGE = method("etcdserverpb.KV/Range");
    private static final MethodDescriptor<Empty, Empty> TXN = method("etcdserverpb.KV/Txn");
    private static final MethodDescriptor<Empty, Empty> STATUS = method("etcdserverpb.Maintenance/Status");
    private static final Message KEY = Message.EMPTY.with(1, "app_state");
    private static final int COMPARE_MOD_REVISION = 2;

    private record State(long revision, AppState value) {
        static final State ABSENT = new State(0, new AppState());
    }

    private final ManagedChannel channel;
    private final AtomicReference<State> latest = new AtomicReference<>(State.ABSENT);

    EtcdClient(int port) {
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .usePlaintext()
                .directExecutor()
                .build();
    }

    /**
     * Increments the counter in a transaction loop. Each attempt takes one round trip: it starts from the latest state
     * that any thread has seen, and a failed transaction returns the current state.
     */
    void increment() {
        boolean succeeded;
        do {
            State before = Objects.requireNonNull(latest.get());
            AppState next = before.value().incremented();
            Message reply = call(TXN, putOrGet(before.revision(), next));
            succeeded = reply.number(2) == 1;
            State after = succeeded
                    ? new State(reply.child(1).number(3), next)
                    : state(reply.child(3).child(1));
            latest.updateAndGet(known -> known.revision() < after.revision() ? after : known);
        } while (!succeeded);
    }

    private static Message putOrGet(long expectedRevision, AppState value) {
        Message compare = Message.EMPTY
                .with(2, COMPARE_MOD_REVISION)
                .with(3, KEY.bytes(1))
                .with(6, expectedRevision);
        Message put = Message.EMPTY.with(2, KEY.with(2, JsonMapper.shared().writeValueAsString(value)));
        Message get = Message.EMPTY.with(1, KEY);
        return Message.EMPTY.with(1, compare).with(2, put).with(3, get);
    }

    long counter() {
        return state(call(RANGE, KEY)).value().counter();
    }

    boolean isConnectedToLeader() {
        Message status = call(STATUS, Message.EMPTY);
        long member = status.child(1).number(2);
        long leader = status.number(4);
        return member == leader;
    }

    private static State state(Message range) {
        Message entry = range.child(2);
        long revision = entry.number(3);
        return revision == 0
                ? State.ABSENT
                : new State(
                        revision, JsonMapper.shared().readValue(entry.bytes(5).toByteArray(), AppState.class));
    }

    private Message call(MethodDescriptor<Empty, Empty> method, Message request) {
        CallOptions options = CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(60, TimeUnit.SECONDS);
        Empty envelope = Empty.newBuilder().setUnknownFields(request.fields()).build();
        return new Message(ClientCalls.blockingUnaryCall(channel, method, options, envelope)
                .getUnknownFields());
    }

    private static MethodDescriptor<Empty, Empty> method(String name) {
        MethodDescriptor.Marshaller<Empty> marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** A protobuf message whose fields are addressed by number. */
    private record Message(UnknownFieldSet fields) {

        static final Message EMPTY = new Message(UnknownFieldSet.getDefaultInstance());

        Message with(int field, long value) {
            return with(field, Field.newBuilder().addVarint(value));
        }

        Message with(int field, String value) {
            return with(field, ByteString.copyFromUtf8(value));
        }

        Message with(int field, Message value) {
            return with(field, value.fields.toByteString());
        }

        Message with(int field, ByteString value) {
            return with(field, Field.newBuilder().addLengthDelimited(value));
        }

        private Message with(int field, Field.Builder value) {
            return new Message(fields.toBuilder().addField(field, value.build()).build());
        }

        long number(int field) {
            return fields.hasField(field)
                    ? fields.getField(field).getVarintList().get(0)
                    : 0;
        }

        ByteString bytes(int field) {
            return fields.hasField(field)
                    ? fields.getField(field).getLengthDelimitedList().get(0)
                    : ByteString.EMPTY;
        }

        Message child(int field) {
            try {
                return new Message(UnknownFieldSet.parseFrom(bytes(field)));
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
