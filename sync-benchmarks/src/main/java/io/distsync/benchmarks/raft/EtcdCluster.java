package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.Store;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.net.Protocol;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three processes of the {@code etcd} on the PATH, with the default settings. */
final class EtcdCluster {

    private final List<EtcdClient> clients = new ArrayList<>();
    private int nodes;

    EtcdCluster(Fixture fixture) {
        Path directory = fixture.directory();
        List<Integer> peerPorts = List.of(Ports.free(), Ports.free(), Ports.free());
        String members = peerPorts.stream()
                .map(port -> name(port) + "=" + url(fixture.route(port, Protocol.OTHER)))
                .collect(Collectors.joining(","));
        for (int peerPort : peerPorts) {
            int clientPort = Ports.free();
            start(
                    fixture,
                    new ProcessBuilder(
                            "etcd",
                            "--name=" + name(peerPort),
                            "--data-dir=" + directory.resolve(name(peerPort)),
                            "--listen-peer-urls=" + url(peerPort),
                            "--initial-advertise-peer-urls=" + url(fixture.route(peerPort, Protocol.OTHER)),
                            "--listen-client-urls=" + url(clientPort),
                            "--advertise-client-urls=" + url(clientPort),
                            "--initial-cluster=" + members,
                            "--logger=zap",
                            "--log-level=error"));
            clients.add(fixture.own(new EtcdClient(clientPort)));
        }
    }

    static boolean isInstalled() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "etcd")));
    }

    Store store() {

        return () -> {
            EtcdClient client = nextClient();
            return topic -> new EtcdState(client, topic);
        };
    }

    Store readingStore() {
        return () -> {
            EtcdClient client = nextClient();
            return topic -> new EtcdState(client, topic).reading();
        };
    }

    SharedLock lock() {
        return new EtcdLock(nextClient());
    }

    Journal journal() {
        return new EtcdJournal(nextClient(), new AtomicLong());
    }

    /** The first node calls the leader, the next two call the followers, and so on. */
    private EtcdClient nextClient() {
        Checks.eventually("etcd has a leader", () -> clients.stream().anyMatch(EtcdClient::isConnectedToLeader));
        return clients.stream()
                .sorted(Comparator.comparing(client -> !client.isConnectedToLeader()))
                .toList()
                .get(nodes++ % clients.size());
    }

    /** A shutdown hook ends the process if the run is interrupted. */
    private static void start(Fixture fixture, ProcessBuilder etcd) {
        Process process = Checks.unchecked(etcd.redirectError(ProcessBuilder.Redirect.INHERIT)::start);
        Thread hook = new Thread(process::destroyForcibly, "etcd-at-exit");
        Runtime.getRuntime().addShutdownHook(hook);
        fixture.onClose(() -> {
            process.destroyForcibly().waitFor();
            Runtime.getRuntime().removeShutdownHook(hook);
        });
    }

    private static String name(int port) {
        return "etcd-" + port;
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }
}
