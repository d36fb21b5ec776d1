package io.distsync.testsupport.net;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A TCP proxy on loopback that injects faults. It can reset connections, and drop, hold or delay data. */
public final class FaultProxy implements AutoCloseable {

    /*
     * Threads. One thread accepts connections, and each connection has one thread per direction. The lock guards the
     * fault settings and is never held during socket I/O.
     */

    private static final int BUFFER = 64 * 1024;
    private static final long JOIN_MILLIS = 5_000;

    private enum Direction {
        REQUEST,
        REPLY
    }

    private volatile InetSocketAddress target;
    private final ServerSocket server;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger faults = new AtomicInteger();
    private final Thread acceptor;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean holding;
    private byte @Nullable [] heldQuestion;
    private boolean refusing;
    private int requestsToLose;
    private int repliesToLose;
    private byte[] lostQuestion = {};
    private long delayNanos;

    private volatile boolean closed;

    private FaultProxy(InetSocketAddress target, ServerSocket server) {
        this.target = target;
        this.server = server;
        this.acceptor = new Thread(this::accept, "fault-proxy-" + server.getLocalPort());
    }

    /** Starts a proxy that forwards to the given loopback port. */
    public static FaultProxy to(int port) {
        return between(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()), port);
    }

    /** Starts a proxy that listens on the given loopback address and forwards to the given loopback port. */
    public static FaultProxy between(InetSocketAddress address, int port) {
        try {
            ServerSocket server = new ServerSocket();
            server.bind(address);
            FaultProxy proxy = new FaultProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), server);
            proxy.acceptor.start();
            return proxy;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to start a proxy to port " + port, e);
        }
    }

    /** Returns the port for clients. */
    public int port() {
        return server.getLocalPort();
    }

    /** Returns the number of open connections. */
    public int connections() {
        return links.size();
    }

    /** Returns the number of connections accepted so far. */
    public int accepted() {
        return accepted.get();
    }

    /** Returns the number of injected faults, so that a test can verify that its faults happened. */
    public int faults() {
        return faults.get();
    }

    // --- faults -----------------------------------------------------------------------------------------------------

    /** Resets every open connection. The proxy still accepts new connections. */
    public void cut() {
        for (Link link : links) {
            faults.incrementAndGet();
            link.reset();
        }
    }

    /** Sets whether the proxy closes new connections immediately. */
    public void refuse(boolean refuse) {
        change(() -> refusing = refuse);
    }

    /** Drops the next n chunks from clients and closes their connections. */
    public void loseRequests(int n) {
        change(() -> requestsToLose = n);
    }

    /** Drops the next n chunks from the server and closes their connections. The server has executed the requests. */
    public void loseReplies(int n) {
        loseRepliesTo("", n);
    }

    /**
     * Drops the replies to the next n requests that contain the text, even if the client has pipelined further
     * requests.
     */
    public void loseRepliesTo(String requestText, int n) {
        byte[] bytes = requestText.getBytes(StandardCharsets.UTF_8);
        change(() -> {
            lostQuestion = bytes;
            repliesToLose = n;
        });
    }

    /** Simulates half-open connections: holds all data in both directions, on existing and new connections. */
    public void hold() {
        faults.incrementAndGet();
        change(() -> holding = true);
    }

    /** Holds the replies on connections whose last request contains the text. */
    public void holdRepliesTo(String requestText) {
        faults.incrementAndGet();
        byte[] bytes = requestText.getBytes(StandardCharsets.UTF_8);
        change(() -> heldQuestion = bytes);
    }

    /** Forwards the held data. */
    public void release() {
        change(() -> {
            holding = false;
            heldQuestion = null;
        });
    }

    /** Delays each chunk of a reply. */
    public void delay(Duration delay) {
        change(() -> delayNanos = delay.toNanos());
    }

    /** Forwards new connections to another loopback port. Open connections are not affected. */
    public void retarget(int port) {
        target = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Applies holds and delays. Returns false if the chunk must be dropped. */
    private boolean passes(Direction direction, Link link) throws InterruptedException {
        lock.lock();
        try {
            long left = direction == Direction.REPLY ? delayNanos : 0;
            while ((isHeld(direction, link) || left > 0) && !closed) {
                if (isHeld(direction, link)) {
                    changed.await();
                } else {
                    left = changed.awaitNanos(left);
                }
            }
            if (direction == Direction.REQUEST && requestsToLose > 0) {
                requestsToLose--;
                faults.incrementAndGet();
                return false;
            }
            if (direction == Direction.REQUEST && repliesToLose > 0 && link.asked(lostQuestion)) {
                link.doomed = true;
            }
            if (direction == Direction.REPLY && repliesToLose > 0 && (link.doomed || lostQuestion.length == 0)) {
                repliesToLose--;
                faults.incrementAndGet();
                return false;
            }
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    private boolean isHeld(Direction direction, Link link) {
        byte[] requestText = heldQuestion;
        return holding || (direction == Direction.REPLY && requestText != null && link.asked(requestText));
    }

    private boolean isRefusing() {
        lock.lock();
        try {
            return refusing;
        } finally {
            lock.unlock();
        }
    }

    // --- connections ------------------------------------------------------------------------------------------------

    private void accept() {
        while (!closed) {
            try {
                Socket client = server.accept();
                accepted.incrementAndGet();
                if (isRefusing()) {
                    faults.incrementAndGet();
                    end(client, true);
                } else {
                    connect(client);
                }
            } catch (IOException e) {
                // Either the proxy is closed, which ends the loop, or the client has disconnected.
            }
        }
    }

    private void connect(Socket client) {
        Socket upstream = new Socket();
        Link link = new Link(client, upstream);
        try {
            upstream.connect(target);
            client.setTcpNoDelay(true);
            upstream.setTcpNoDelay(true);
            links.add(link);
            if (isRefusing()) { // A cut may have missed this connection while it was being opened.
                link.reset();
                return;
            }
            link.start();
        } catch (IOException e) {
            link.close(); // The server is down, so the client is disconnected.
        }
        if (closed) {
            link.close();
        }
    }

    private static void end(Socket socket, boolean abruptly) {
        try (socket) {
            if (abruptly) {
                socket.setSoLinger(true, 0);
            }
        } catch (IOException e) {
            // Already closed.
        }
    }

    @Override
    public void close() {
        closed = true;
        release();
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        links.forEach(Link::close);
        try {
            acceptor.join(JOIN_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A client connection and the corresponding server connection. */
    private final class Link {

        private final Socket client;
        private final Socket upstream;
        private volatile byte[] requestText = {};
        private boolean doomed; // guarded by the lock

        Link(Socket client, Socket upstream) {
            this.client = client;
            this.upstream = upstream;
        }

        void start() {
            String name = "fault-proxy-" + port() + "-" + accepted.get();
            new Thread(() -> carry(client, upstream, Direction.REQUEST), name + "-request").start();
            new Thread(() -> carry(upstream, client, Direction.REPLY), name + "-reply").start();
        }

        private void carry(Socket from, Socket to, Direction direction) {
            byte[] buffer = new byte[BUFFER];
            try (InputStream in = from.getInputStream();
                    OutputStream out = to.getOutputStream()) {
                for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                    if (direction == Direction.REQUEST) {
                        requestText = Arrays.copyOf(buffer, n);
                    }
                    if (!passes(direction, this)) {
                        reset();
                        return;
                    }
                    out.write(buffer, 0, n);
                    out.flush();
                }
            } catch (IOException e) {
                // One side disconnected, so the other is closed too.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                close();
            }
        }

        /** Returns whether the client's last chunk contains the bytes. */
        boolean asked(byte[] wanted) {
            byte[] last = requestText;
            for (int i = 0; i + wanted.length <= last.length; i++) {
                if (Arrays.equals(last, i, i + wanted.length, wanted, 0, wanted.length)) {
                    return true;
                }
            }
            return false;
        }

        void close() {
            end(false);
        }

        void reset() {
            end(true);
        }

        private void end(boolean abruptly) {
            links.remove(this);
            FaultProxy.end(client, abruptly);
            FaultProxy.end(upstream, abruptly);
        }
    }
}
