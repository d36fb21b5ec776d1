package io.distsync.benchmarks;

import io.distsync.testsupport.net.Ports;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.slf4j.LoggerFactory;

/**
 * A ZooKeeper server in a child JVM on loopback. Like the other servers in the benchmarks, it does not wait for the
 * disk. The child does not outlive this process.
 */
final class ZooKeeperProcess implements AutoCloseable {

    /** The heap is large because ZooKeeper keeps the last 500 writes in memory, and each may have 1 MB. */
    private static final List<String> OPTIONS = List.of("-Xms512m", "-Xmx2g", "-Dzookeeper.forceSync=no");

    private static final int TICK_MILLIS = 2_000;
    private static final int MAX_CLIENTS = 1_000;

    private final String address;
    private final Peer process;

    private ZooKeeperProcess(int port) {
        address = "127.0.0.1:" + port;
        process = Peer.start(OPTIONS, ZooKeeperProcess.class, Integer.toString(port));
    }

    static ZooKeeperProcess launch() {
        return new ZooKeeperProcess(Ports.free());
    }

    /** Returns {@code host:port}. */
    String address() {
        return address;
    }

    @Override
    public void close() {
        process.close();
    }

    /** Argument: the port. */
    public static void main(String[] arguments) throws IOException {
        Path folder = Files.createTempDirectory("zookeeper-");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder), "zookeeper-at-exit"));
        InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        int status = 1;
        try {
            ServerCnxnFactory connections = ServerCnxnFactory.createFactory(address, MAX_CLIENTS);
            connections.startup(new ZooKeeperServer(folder.toFile(), folder.toFile(), TICK_MILLIS));
            System.out.println(Peer.DONE);
            while (System.in.read() >= 0) {
                // The input closes when the parent process exits.
            }
            status = 0;
        } catch (Exception | Error e) {
            LoggerFactory.getLogger(ZooKeeperProcess.class).error("ZooKeeper is not available", e);
        }
        System.exit(status); // stops the server's non-daemon threads
    }

    private static void delete(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException e) {
            // The operating system eventually cleans the temporary directory.
        }
    }
}
