package io.distsync.cluster;

import com.sun.net.httpserver.HttpServer;
import io.distsync.testsupport.net.Ports;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs three nodes of the sample and a page that controls them, until this process or its parent ends. The system properties
 * {@code cluster.mode} and {@code cluster.port} select the mode and the port of the page. Every node receives the arguments.
 */
public final class ClusterMain {

    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    private ClusterMain() {}

    public static void main(String[] args) {
        Optional<ProcessHandle> parent = ProcessHandle.current().parent();
        new Thread(() -> exitAfter(parent), "parent-watch").start();
        try {
            run(List.of(args));
        } catch (CancellationException e) {
            // Ctrl-C has interrupted the start, and the JVM is shutting down.
        } catch (ClusterException e) {
            System.err.println("\n" + e.getMessage());
            System.exit(1);
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static void run(List<String> nodeArguments) throws IOException {
        Mode mode = available(Mode.parse(System.getProperty("cluster.mode", "redis")));
        HttpServer server = listen(System.getProperty("cluster.port", "8080"));
        int port = server.getAddress().getPort();
        Path logs = Path.of("target", "cluster", Integer.toString(port)).toAbsolutePath();
        Processes processes = new Processes(logs);
        Runtime.getRuntime().addShutdownHook(new Thread(processes::close, "cluster-stop"));

        Cluster cluster = new Cluster(mode, processes, nodeArguments);
        new ClusterPage(cluster, port).serveOn(server);
        cluster.start();

        System.out.printf("%nThree nodes run on %s. Their logs are in %s%n", mode.store(), logs);
        if (mode == Mode.LOCAL) {
            System.out.println("In local mode, the nodes share nothing. Omit -Dmode to see them share a state.");
        }
        System.out.printf("%n    Open http://%s:%d in a browser. Ctrl-C stops everything.%n%n", Node.HOST, port);
    }

    private static Mode available(Mode wanted) {
        String system = System.getProperty("os.name");
        String processor = System.getProperty("os.arch");
        if (wanted.runsOn(system, processor)) {
            return wanted;
        }
        System.out.printf(
                "The build cannot provide %s for %s on %s. The nodes use Raft mode, which needs no server.%n",
                wanted.store(), system, processor);
        return Mode.RAFT;
    }

    private static HttpServer listen(String port) throws IOException {
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
            throw new ClusterException("-Dport must be from 0 to 65535, but is '" + port + "'.");
        }
        try {
            return HttpServer.create(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port)), 0);
        } catch (BindException e) {
            int free = Ports.free();
            System.out.printf("Port %s is not available, so the page uses port %d.%n", port, free);
            return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), free), 0);
        }
    }

    /** A killed Maven sends no signal. Unix then gives this process another parent, while Windows keeps the dead one. */
    private static void exitAfter(Optional<ProcessHandle> parent) {
        while (ProcessHandle.current().parent().filter(ProcessHandle::isAlive).equals(parent)) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        System.exit(0);
    }
}
