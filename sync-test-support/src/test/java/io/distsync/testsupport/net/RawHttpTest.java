package io.distsync.testsupport.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RawHttpTest {

    private static final String OVERSIZED = "GET /" + "a".repeat(1 << 20);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 400 \r\nContent-Length: 2\r\n\r\nno",
                "HTTP/1.1 400 \r\nTransfer-Encoding: chunked\r\n\r\n2\r\nno\r\n0\r\n\r\n"
            })
    void earlyResponseSurvivesTheReset(String response) throws IOException {
        assertThat(rejectEarly(response)).isEqualTo(response);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "HTTP/1.1 400 \r\n",
                "HTTP/1.1 400 \r\n\r\nof unknown length",
                "HTTP/1.1 400 \r\nContent-Length: 3\r\n\r\nno",
                "HTTP/1.1 400 \r\nTransfer-Encoding: chunked\r\n\r\n2\r\nno\r\n"
            })
    void incompleteResponseFails(String response) {
        assertThatIOException().isThrownBy(() -> rejectEarly(response)).withMessageContaining("complete response");
    }

    /** Sends a request to a server that answers after the first byte and closes the connection. */
    private static String rejectEarly(String response) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var unused = CompletableFuture.runAsync(() -> {
                try (Socket socket = server.accept()) {
                    assertThat(socket.getInputStream().read()).isEqualTo('G');
                    socket.getOutputStream().write(response.getBytes(ISO_8859_1));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            return RawHttp.exchange(server.getLocalPort(), OVERSIZED);
        }
    }
}
