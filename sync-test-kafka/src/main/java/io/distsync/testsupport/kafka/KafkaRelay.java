package io.distsync.testsupport.kafka;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A relay on loopback that lets a test edit the responses of a broker. The broker must advertise the relay's port. */
public final class KafkaRelay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaRelay.class);

    private final ServerSocket server;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile Consumer<ApiMessage> editor = response -> {};

    /** Opens a free port. Connections wait until {@link #forwardTo} is called. */
    public KafkaRelay() {
        try {
            server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the address for clients. */
    public String bootstrapServers() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Starts relaying. */
    public void forwardTo(KafkaBroker broker) {
        repeat(
                () -> {
                    Socket client = server.accept();
                    sockets.add(client);
                    relay(client, new Socket(server.getInetAddress(), broker.port()));
                },
                server);
    }

    /** Sets the function that edits each response, such as a {@code ProduceResponseData}, in place. */
    public void onResponse(Consumer<ApiMessage> value) {
        editor = value;
    }

    /** Closes the open connections. */
    public void cut() {
        sockets.forEach(KafkaRelay::closeQuietly);
        sockets.removeIf(Socket::isClosed);
    }

    private void relay(Socket client, Socket broker) {
        Map<Integer, RequestHeader> requests = new ConcurrentHashMap<>();
        repeat(
                () -> {
                    ByteBuffer frame = read(client);
                    RequestHeader request = RequestHeader.parse(frame.duplicate());
                    requests.put(request.correlationId(), request);
                    write(broker, frame);
                },
                client,
                broker);
        repeat(
                () -> {
                    ByteBuffer frame = read(broker);
                    write(client, edit(Objects.requireNonNull(requests.remove(frame.getInt(0))), frame));
                },
                client,
                broker);
    }

    private ByteBuffer edit(RequestHeader request, ByteBuffer frame) {
        ApiMessage response = AbstractResponse.parseResponse(frame, request).data();
        editor.accept(response);
        ResponseHeader header = request.toResponseHeader();
        return RequestUtils.serialize(header.data(), header.headerVersion(), response, request.apiVersion());
    }

    private static ByteBuffer read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    private static void write(Socket socket, ByteBuffer frame) throws IOException {
        byte[] bytes = new byte[Integer.BYTES + frame.remaining()];
        ByteBuffer.wrap(bytes).putInt(frame.remaining()).put(frame);
        socket.getOutputStream().write(bytes);
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Repeats a step on a new thread until it fails, and then closes its sockets. */
    private static void repeat(Step step, Closeable... used) {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (true) {
                            step.run();
                        }
                    } catch (IOException e) {
                        LOG.trace("A socket was closed", e);
                    } finally {
                        List.of(used).forEach(KafkaRelay::closeQuietly);
                    }
                },
                "relay-kafka");
        thread.setDaemon(true);
        thread.start();
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.trace("Failed to close a socket", e);
        }
    }

    @Override
    public void close() {
        closeQuietly(server);
        cut();
    }
}
