package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.Checks;
import io.distsync.testsupport.net.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three processes of the {@code etcd} on the PATH, with default settings. The client calls the leader directly. */
final class EtcdCluster implements AutoCloseable {

    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final List<EtcdClient> clients = new ArrayList<>();
    private final Thread shutdownHook = new Thread(this::kill, "etcd-at-exit");

    EtcdCluster(Path directory) throws IOException {
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        List<Integer> peerPorts = List.of(Ports.free(), Ports.free(), Ports.free());
        String members =
                peerPorts.stream().map(port -> name(port) + "=" + url(port)).collect(Collectors.joining(","));
        for (int peerPort : peerPorts) {
            int clientPort = Ports.free();
            ProcessBuilder etcd = new ProcessBuilder(
                    "etcd",
                    "--name=" + name(peerPort),
                    "--data-dir=" + directory.resolve(name(peerPort)),
                    "--listen-peer-urls=" + url(peerPort),
                    "--initial-advertise-peer-urls=" + url(peerPort),
                    "--listen-client-urls=" + url(clientPort),
                    "--advertise-client-urls=" + url(clientPort),
                    "--initial-cluster=" + members,
                    "--logger=zap",
                    "--log-level=error");
            processes.add(etcd.redirectError(ProcessBuilder.Redirect.INHERIT).start());
            clients.add(new EtcdClient(clientPort));
        }
    }

    static boolean isInstalled() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "etcd")));
    }

    /** Increments the counter on several threads, and verifies the stored result. */
    Load update(int threads, long millis) {
        Checks.eventually("etcd has a leader", () -> clients.stream().anyMatch(EtcdClient::isConnectedToLeader));
        EtcdClient leader = clients.stream()
                .filter(EtcdClient::isConnectedToLeader)
                .findAny()
                .orElse(clients.get(0));
        long before = leader.counter();
        Load load = Load.run(threads, millis, leader::increment);
        Checks.requireEqual("etcd's counter", leader.counter(), before + load.count());
        return load;
    }

    /** Returns the number of transactions so far, including those whose comparison failed. */
    long transactions() {
        return clients.stream().mapToLong(EtcdClient::transactions).sum();
    }

    private static String name(int port) {
        return "etcd-" + port;
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Override
    public void close() {
        clients.forEach(EtcdClient::close);
        kill();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
