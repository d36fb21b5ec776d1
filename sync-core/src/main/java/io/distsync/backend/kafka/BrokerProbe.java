package io.distsync.backend.kafka;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds out whether a broker may be running, without the log lines that a Kafka client writes for each attempt. */
final class BrokerProbe {

    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:.*://)?(.+):(\\d{1,5})");
    private static final int CONNECT_MILLIS = 1_000;
    private static final int SILENCE_MILLIS = 100;

    private BrokerProbe() {}

    /** Blocks for about a second for each address. Only a Kafka client can judge an entry that is no host and port. */
    static boolean mayRespond(String bootstrapServer) {
        Matcher server = HOST_AND_PORT.matcher(bootstrapServer);
        if (!server.matches()) {
            return true;
        }
        int port = Integer.parseInt(server.group(2));
        try {
            return Stream.of(InetAddress.getAllByName(server.group(1)))
                    .anyMatch(address -> keepsConnection(new InetSocketAddress(address, port)));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** A broker waits for a request, while a proxy without a broker closes the connection. */
    private static boolean keepsConnection(InetSocketAddress address) {
        boolean isConnected = false;
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_MILLIS);
            isConnected = true;
            socket.setSoTimeout(SILENCE_MILLIS);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return isConnected && e instanceof SocketTimeoutException;
        }
    }
}
