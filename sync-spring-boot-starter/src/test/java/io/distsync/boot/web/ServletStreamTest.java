package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.ServerTest;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

@ServerTest
class ServletStreamTest extends AbstractStreamServerTest {

    @Override
    ConfigurableApplicationContext run(SpringApplicationBuilder application) {
        return application.web(WebApplicationType.SERVLET).run();
    }

    @Test
    @DisplayName("F49: browsers that leave before their first event harm neither other requests nor the shutdown")
    void browsersThatLeaveAtOnceLeaveNothingBehind() throws Exception {
        try (ConfigurableApplicationContext stopping = start()) {
            for (int i = 0; i < 600; i++) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(stopping))) {
                    socket.setSoLinger(true, 0);
                    socket.getOutputStream()
                            .write("GET /plain/left HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
                    if (i % 2 == 1) {
                        assertThat(socket.getInputStream().read()).isEqualTo('H');
                    }
                }
            }
            eventually().until(() -> stopping.getBean(OpenStreams.class).size() == 0);

            assertThat(CompletableFuture.runAsync(stopping::close)).succeedsWithin(BOUND);
        }
    }
}
