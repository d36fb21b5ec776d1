package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.Store;
import io.distsync.testsupport.net.Ports;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three processes of the {@code etcd} on the PATH, with the default settings. */
final class EtcdCluster {

    private final List<EtcdClient> clients = new ArrayList<>();

    EtcdCluster(Fixture fixture) {
        Path directory = fixture.directory();
        List<Integer> peerPorts = List.of(Ports.free(), Ports.free(), Ports.free());
        String members =
                peerPorts.stream().map(port -> name(port) + "=" + url(port)).collect(Collectors.joining(","));
        for (int peerPort : peerPorts) {
            int clientPort = Ports.free();
            start(
                    fixture,
                    new ProcessBuilder(
                            "etcd",
                            "--name=" + name(peerPort),
                            "--data-dir=" + directory.resolve(name(peerPort)),
                            "--listen-peer-urls=" + url(peerPort),
                            "--initial-advertise-peer-urls=" + url(peerPort),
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

    /** The first node calls the leader, and later nodes call a follower. */
    Store store() {
        AtomicBoolean first = new AtomicBoolean(true);
        return () -> {
            EtcdClient client = client(first.getAndSet(false));
            return topic -> new EtcdState(client, topic);
        };
    }

    SharedLock lock() {
        return new EtcdLock(client(true));
    }

    Journal journal() {
        return new EtcdJournal(client(true), new AtomicLong());
    }

    private EtcdClient client(boolean leader) {
        Checks.eventually("etcd has a leader", () -> clients.stream().anyMatch(EtcdClient::isConnectedToLeader));
        return clients.stream()
                .filter(client -> client.isConnectedToLeader() == leader)
                .findAny()
                .orElseThrow();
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
