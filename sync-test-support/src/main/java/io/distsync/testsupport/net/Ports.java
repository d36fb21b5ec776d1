package io.distsync.testsupport.net;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Free TCP ports on loopback, for servers that are started later and perhaps more than once. */
public final class Ports {

    /*
     * Test JVMs run beside each other, and a server binds its port some time after it was chosen. To reserve a TCP port,
     * the JVM binds the UDP port of the same number and keeps it until it exits: no other JVM can reserve the port, while
     * the server can bind it. The operating system releases the reservation, whatever way the JVM ends.
     */

    // Below the range from which systems take the ports of outgoing connections.
    private static final int LOWEST = 11_000;
    private static final int HIGHEST = 20_000;
    private static final int TRIES = 200;

    /** Keeps the reservations from the garbage collector. Guarded by itself. */
    private static final List<DatagramSocket> RESERVED = new ArrayList<>();

    private Ports() {}

    /** Reserves a free port, and the ports at the given offsets above it. */
    public static int free(int... offsets) {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);
            if (reserve(port, offsets)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port found from " + LOWEST + " to " + HIGHEST);
    }

    private static boolean reserve(int port, int... offsets) {
        List<DatagramSocket> reservations = new ArrayList<>();
        boolean complete = reserve(port, reservations);
        for (int offset : offsets) {
            complete = complete && reserve(port + offset, reservations);
        }
        if (complete) {
            synchronized (RESERVED) {
                RESERVED.addAll(reservations);
            }
        } else {
            reservations.forEach(DatagramSocket::close);
        }
        return complete;
    }

    private static boolean reserve(int port, List<DatagramSocket> reservations) {
        try {
            reservations.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            return isFree(port);
        } catch (SocketException e) {
            return false; // another JVM has reserved it
        }
    }

    /** Returns whether a server could bind the port now. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
