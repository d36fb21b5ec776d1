package io.distsync.benchmarks.raft;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * A client of etcd's native gRPC API. It uses the same gRPC library as Raft mode. The field numbers are those of etcd's
 * {@code rpc.proto}, {@code kv.proto} and {@code v3lock.proto}. Thread-safe.
 */
final class EtcdClient implements AutoCloseable {

    static final MethodDescriptor<Empty, Empty> RANGE = method("etcdserverpb.KV/Range");
    static final MethodDescriptor<Empty, Empty> PUT = method("etcdserverpb.KV/Put");
    static final MethodDescriptor<Empty, Empty> TXN = method("etcdserverpb.KV/Txn");
    static final MethodDescriptor<Empty, Empty> GRANT = method("etcdserverpb.Lease/LeaseGrant");
    static final MethodDescriptor<Empty, Empty> LOCK = method("v3lockpb.Lock/Lock");
    static final MethodDescriptor<Empty, Empty> UNLOCK = method("v3lockpb.Lock/Unlock");

    private static final MethodDescriptor<Empty, Empty> STATUS = method("etcdserverpb.Maintenance/Status");
    private static final MethodDescriptor<Empty, Empty> WATCH = method("etcdserverpb.Watch/Watch").toBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();

    private final ManagedChannel channel;

    EtcdClient(int port) {
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .usePlaintext()
                .directExecutor()
                .build();
    }

    /** Counts the keys that begin with the name and a slash. */
    long countBelow(String name) {
        return call(RANGE, Message.EMPTY.with(1, name + "/").with(2, name + "0").with(9, 1))
                .number(4);
    }

    /** Passes the first event of each response to the listener. Returns when the watch exists. */
    void watch(Message key, Consumer<Message> listener) {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        StreamObserver<Empty> responses = new StreamObserver<>() {
            @Override
            public void onNext(Empty response) {
                if (!created.complete(true)) {
                    listener.accept(new Message(response.getUnknownFields()).child(11));
                }
            }

            /** After a later failure, the writer reports the missing change. */
            @Override
            public void onError(Throwable failure) {
                created.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        };
        ClientCalls.asyncBidiStreamingCall(channel.newCall(WATCH, CallOptions.DEFAULT), responses)
                .onNext(Message.EMPTY.with(1, key).envelope());
        created.join();
    }

    boolean isConnectedToLeader() {
        Message status = call(STATUS, Message.EMPTY);
        long member = status.child(1).number(2);
        long leader = status.number(4);
        return member == leader;
    }

    Message call(MethodDescriptor<Empty, Empty> method, Message request) {
        CallOptions options = CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(60, TimeUnit.SECONDS);
        return new Message(ClientCalls.blockingUnaryCall(channel, method, options, request.envelope())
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
    record Message(UnknownFieldSet fields) {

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

        Empty envelope() {
            return Empty.newBuilder().setUnknownFields(fields).build();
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
