package io.distsync.registry;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A health check that opens and closes a TCP connection. It blocks the calling thread. */
final class TcpHealthCheck implements HealthCheck {

    @Override
    public CompletionStage<?> check(ServiceInstance instance, Duration timeout) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(instance.host(), instance.port()), Math.toIntExact(timeout.toMillis()));
        }
        return CompletableFuture.completedFuture(null);
    }
}
