package io.distsync.testsupport.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy on loopback that simulates the distance to a server, and counts calls, bytes and connections. It counts a
 * call before the server receives it. Unlike {@link FaultProxy}, it does not add up the delays of pipelined replies.
 */
public final class CountingProxy implements AutoCloseable {

    /*
     * Threads. One thread reads from all connections and forwards what needs no delay. A timer forwards the rest.
     * Neither waits for a slow receiver, whose data stays in memory. The proxy's monitor guards the counts.
     */

    private static final int BACKLOG = 1024;
    private static final long RETRY_NANOS = 1_000_000;

    private final InetSocketAddress target;
    private final Protocol protocol;
    private final ServerSocketChannel server = ServerSocketChannel.open();
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(64 * 1024);
    private final Thread reader = new Thread(this::run, "counting-proxy");
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "counting-proxy-timer"));

    private final Set<SocketChannel> clients = new HashSet<>();
    private final Map<String, Long> calls = new HashMap<>();
    private long bytesSent;
    private long bytesReceived;
    private int peakConnections;

    private volatile long requestDelayNanos;
    private volatile long replyDelayNanos;
    private volatile long bitsPerSecond = Long.MAX_VALUE;
    private final AtomicLong peakBacklog = new AtomicLong();
    private volatile boolean closed;

    private CountingProxy(InetSocketAddress address, int port, Protocol protocol) throws IOException {
        this.target = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        this.protocol = protocol;
        server.bind(address, BACKLOG).configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    }

    /** Starts a proxy that forwards to the given loopback port. */
    public static CountingProxy to(int port, Protocol protocol) {
        return between(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()), port, protocol);
    }

    /** Starts a proxy that listens on the given loopback address and forwards to the given loopback port. */
    public static CountingProxy between(InetSocketAddress address, int port, Protocol protocol) {
        try {
            CountingProxy proxy = new CountingProxy(address, port, protocol);
            proxy.reader.start();
            return proxy;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to start a proxy to port " + port, e);
        }
    }

    /** Returns the port for clients. */
    public int port() {
        return server.socket().getLocalPort();
    }

    /**
     * Adds the delay to each later round trip. The proxy delays only what the server sends, which saves a timer event. With
     * {@link Protocol#OTHER}, each direction has half of the delay.
     */
    public void delay(Duration delay) {
        requestDelayNanos = protocol == Protocol.OTHER ? delay.toNanos() / 2 : 0;
        replyDelayNanos = delay.toNanos() - requestDelayNanos;
    }

    /** Limits the speed of each direction of each connection. */
    public void bandwidth(long bitsPerSecond) {
        this.bitsPerSecond = bitsPerSecond;
    }

    /** Returns the largest number of bytes that were on their way in one direction of a connection. */
    public long peakBacklog() {
        return peakBacklog.get();
    }

    /** Returns the number of open connections. */
    public synchronized int connections() {
        return clients.size();
    }

    /** Returns the traffic since the start or the last {@link #reset}. */
    public synchronized Traffic traffic() {
        return new Traffic(Map.copyOf(calls), bytesSent, bytesReceived, peakConnections);
    }

    /** Sets the counts to zero, and the peak to the number of open connections. */
    public synchronized void reset() {
        calls.clear();
        bytesSent = 0;
        bytesReceived = 0;
        peakConnections = clients.size();
    }

    private synchronized void countReply(ByteBuffer bytes) {
        bytesReceived += bytes.remaining();
    }

    private synchronized void opened(SocketChannel client) {
        clients.add(client);
        peakConnections = Math.max(peakConnections, clients.size());
    }

    private void run() {
        try (selector) {
            while (!closed) {
                selector.select(key -> {
                    if (key.attachment() instanceof Pipe pipe) {
                        pipe.read(key);
                    } else {
                        accept();
                    }
                });
            }
            selector.keys().forEach(key -> end(key.channel()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept() {
        SocketChannel client = null;
        SocketChannel upstream = null;
        try {
            client = server.accept();
            if (client != null) {
                upstream = SocketChannel.open(target);
                opened(client);
                new Pipe(client, upstream, new Requests()::count, () -> requestDelayNanos).register();
                new Pipe(upstream, client, this::countReply, () -> replyDelayNanos).register();
            }
        } catch (IOException e) {
            end(client); // The server is down, so the client is disconnected.
            end(upstream);
        }
    }

    private void end(@Nullable Channel channel) {
        try (channel) {
            synchronized (this) {
                clients.remove(channel);
            }
        } catch (IOException e) {
            // Already closed.
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        try {
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        timer.shutdownNow();
    }

    /** Counts what one client sends. */
    private final class Requests {

        private final Protocol.Parser parser = protocol.newParser();
        private ByteBuffer unparsed = ByteBuffer.allocate(0);

        void count(ByteBuffer bytes) {
            synchronized (CountingProxy.this) {
                bytesSent += bytes.remaining();
                unparsed = unparsed.hasRemaining()
                        ? ByteBuffer.allocate(unparsed.remaining() + bytes.remaining())
                                .put(unparsed)
                                .put(bytes)
                                .flip()
                        : bytes;
                ByteBuffer in = unparsed.duplicate();
                while (in.hasRemaining() && parser.parse(in, name -> calls.merge(name, 1L, Long::sum))) {
                    unparsed.position(in.position());
                }
            }
        }
    }

    /** Bytes on their way, or the end of the stream if they are null. */
    private record Chunk(@Nullable ByteBuffer bytes, int size, long dueNanos) {}

    /** One direction of a connection. */
    private final class Pipe {

        private final SocketChannel from;
        private final SocketChannel to;
        private final Consumer<ByteBuffer> counter;
        private final LongSupplier delay;

        /** Guarded by this pipe. A flush is scheduled unless the queue is empty. */
        private final Queue<Chunk> chunks = new ArrayDeque<>();

        private long backlog; // guarded by this pipe

        /** The time at which the link has carried all bytes so far. Only the reading thread uses it. */
        private long idleAtNanos = System.nanoTime();

        Pipe(SocketChannel from, SocketChannel to, Consumer<ByteBuffer> counter, LongSupplier delay) {
            this.from = from;
            this.to = to;
            this.counter = counter;
            this.delay = delay;
        }

        void register() throws IOException {
            from.setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ, this);
        }

        void read(SelectionKey key) {
            long now = System.nanoTime();
            ByteBuffer bytes = receive();
            if (bytes == null) {
                key.cancel();
            } else {
                counter.accept(bytes.duplicate());
            }
            int size = bytes == null ? 0 : bytes.remaining();
            idleAtNanos = now + Math.max(0, idleAtNanos - now) + TimeUnit.SECONDS.toNanos(8L * size) / bitsPerSecond;
            send(new Chunk(bytes, size, idleAtNanos + delay.getAsLong()));
        }

        private @Nullable ByteBuffer receive() {
            try {
                int length = from.read(buffer.clear());
                return length < 0
                        ? null
                        : ByteBuffer.allocate(length).put(buffer.flip()).flip();
            } catch (IOException e) {
                return null; // A reset also ends the stream.
            }
        }

        private synchronized void send(Chunk chunk) {
            chunks.add(chunk);
            backlog += chunk.size();
            peakBacklog.accumulateAndGet(backlog, Math::max);
            if (chunks.size() == 1) {
                flush();
            }
        }

        @SuppressWarnings("FutureReturnValueIgnored") // a flush handles its own failures
        private synchronized void flush() {
            while (!chunks.isEmpty()) {
                Chunk chunk = chunks.element();
                long early = chunk.dueNanos() - System.nanoTime();
                if (early > 0 || !write(chunk.bytes())) {
                    timer.schedule(this::flush, early > 0 ? early : RETRY_NANOS, TimeUnit.NANOSECONDS);
                    return;
                }
                backlog -= chunks.remove().size();
            }
        }

        /** Returns false if the receiver has no room for all bytes. */
        private boolean write(@Nullable ByteBuffer bytes) {
            if (bytes == null) {
                end(from);
                end(to);
                selector.wakeup(); // The selector releases the sockets.
                return true;
            }
            try {
                to.write(bytes);
                return !bytes.hasRemaining();
            } catch (IOException e) {
                return true; // The opposite pipe forwards the receiver's last bytes and ends the connection.
            }
        }
    }
}
