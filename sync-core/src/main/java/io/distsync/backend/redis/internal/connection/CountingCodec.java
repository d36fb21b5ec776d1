package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.GroupScript.Call;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.output.NestedMultiOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The codec of one connection, which counts the signs of life of the server. The driver decodes each string as soon as it has arrived,
 * so the count also grows during a long reply.
 */
final class CountingCodec extends ByteArrayCodec {

    private final AtomicLong signsOfLife = new AtomicLong();

    /** Returns the codec of a connection that a {@link Connector} has opened. */
    static CountingCodec of(StatefulRedisConnection<byte[], byte[]> connection) {
        return (CountingCodec) ((StatefulRedisConnectionImpl<byte[], byte[]>) connection).getCodec();
    }

    @Override
    public byte[] decodeKey(ByteBuffer bytes) {
        countSignOfLife();
        return super.decodeKey(bytes);
    }

    @Override
    public byte[] decodeValue(ByteBuffer bytes) {
        countSignOfLife();
        return super.decodeValue(bytes);
    }

    /** Returns a script call whose reply also counts while a long string is arriving. */
    AsyncCommand<byte[], byte[], List<Object>> script(
            CommandType type, Supplier<Call> source, Function<Kind, String> scripts) {
        Reply reply = new Reply(this);
        return new AsyncCommand<>(new Command<>(type, reply, new CommandArgs<>(this)) {
            @Override
            public void encode(ByteBuf out) {
                Call call = source.get();
                args = new CommandArgs<>(CountingCodec.this)
                        .add(scripts.apply(call.kind()).getBytes(StandardCharsets.UTF_8))
                        .add(call.keys().length)
                        .addKeys(call.keys())
                        .addValues(call.arguments());
                super.encode(out);
            }

            // The driver calls this method whenever bytes have arrived, and also when it sends the command.
            @Override
            public CommandOutput<byte[], byte[], List<Object>> getOutput() {
                if (reply.hasBegun) {
                    countSignOfLife();
                }
                return reply;
            }
        });
    }

    void countSignOfLife() {
        signsOfLife.incrementAndGet();
    }

    long signsOfLife() {
        return signsOfLife.get();
    }

    private static final class Reply extends NestedMultiOutput<byte[], byte[]> {

        boolean hasBegun; // only the event loop of the connection writes it

        Reply(CountingCodec codec) {
            super(codec);
        }

        @Override
        public void multi(int count) {
            hasBegun = true;
            super.multi(count);
        }
    }
}
