package io.distsync.backend.redis;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.SyncBackend;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** A Redis client whose threads a test can hold, so that commits form groups. It counts the groups that it sends. */
public final class HeldDriver implements AutoCloseable {

    private static final long LAG_NANOS = Duration.ofMillis(1).toNanos();

    private final Set<EventLoop> loops = ConcurrentHashMap.newKeySet();
    private final AtomicLong groups = new AtomicLong();
    private final ClientResources resources;
    private final RedisClient client;
    private volatile boolean lags;

    public HeldDriver() {
        resources = ClientResources.builder()
                .nettyCustomizer(new NettyCustomizer() {
                    @Override
                    public void afterChannelInitialized(Channel channel) {
                        loops.add(channel.eventLoop());
                        channel.pipeline().addFirst(new Requests());
                    }
                })
                .build();
        client = RedisClient.create(resources);
        client.setOptions(RedisSyncBackend.safe(ClientOptions.create()));
    }

    /** Returns the beginning of the request of a group of two commits, each of which has this number of keys and 13 arguments. */
    public static String pair(int keys) {
        return "*" + (3 + 2 * (keys + 13)) + "\r\n$7\r\nEVALSHA";
    }

    public RedisClient client() {
        return client;
    }

    public long groups() {
        return groups.get();
    }

    /** Makes the threads late after some requests, as on a busy node. A light load then also forms groups. */
    public void lag() {
        lags = true;
    }

    /** Sends the commits of a connected backend while the client writes nothing. */
    public List<CompletionStage<CommitResult>> commitTogether(SyncBackend backend, List<Commit> commits) {
        return whileHeld(() -> commits.stream().map(backend::commit).toList());
    }

    <R> R whileHeld(Supplier<R> action) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        loops.forEach(loop -> loop.execute(released::join));
        try {
            return action.get();
        } finally {
            released.complete(null);
        }
    }

    @Override
    public void close() {
        client.shutdown();
        resources.shutdown().syncUninterruptibly();
    }

    private final class Requests extends ChannelOutboundHandlerAdapter {

        private int commits;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            String request = ((ByteBuf) message).toString(StandardCharsets.ISO_8859_1);
            int first = request.contains("EVALSHA") ? request.indexOf("req:{") : -1;
            if (first >= 0 && first != request.lastIndexOf("req:{")) {
                groups.incrementAndGet();
            }
            if (lags && first >= 0 && ++commits % 2 == 0) {
                LockSupport.parkNanos(LAG_NANOS);
            }
            super.write(context, message, promise);
        }
    }
}
