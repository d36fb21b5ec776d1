package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ServerTest
class DrainingPortTest {

    /** The start of an HTTP/2 connection: the preface and an empty SETTINGS frame. */
    private static final byte[] HANDSHAKE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    @Test
    void connectionThatBecomesReadyAfterTheDrainIsClosed(@TempDir Path directory) throws IOException {
        PortGuard guard = new PortGuard(
                TopicStateMachineTest.snapshotAfterEachEntry(directory), "a", Stream::empty, Optional::empty);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addTransportFilter(guard.connections())
                .build()
                .start();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            socket.setSoTimeout(20_000);
            guard.drain();

            socket.getOutputStream().write(HANDSHAKE);

            // The read ends only if the server closes the connection.
            assertThat(socket.getInputStream().readAllBytes()).asString().contains("the member is stopping");
        } finally {
            server.shutdownNow();
        }
    }
}
