package io.distsync.cluster;

import io.distsync.testsupport.net.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three nodes and the servers of their mode. */
final class Cluster {

    private static final Duration START_WITHIN = Duration.ofMinutes(4);
    private static final Duration REPORT_EVERY = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(200);

    private final Mode mode;
    private final Processes processes;
    private final List<Node> nodes;
    private volatile boolean started;

    Cluster(Mode mode, Processes processes, List<String> nodeArguments) {
        this.mode = mode;
        this.processes = processes;
        nodes = Stream.of("a", "b", "c")
                .map(name -> new Node(name, processes, nodeArguments))
                .toList();
    }

    Mode mode() {
        return mode;
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Returns whether {@link #start} has completed. */
    boolean isStarted() {
        return started;
    }

    /** Starts everything, prints the progress, and returns when all nodes are ready. */
    void start() throws IOException {
        Map<String, String> properties = new HashMap<>(Map.of("sync.mode", mode.id()));
        if (mode.needsServers()) {
            properties.putAll(startServers());
        } else if (mode == Mode.RAFT) {
            properties.putAll(raftProperties());
        }
        System.out.println("Starting the nodes a, b and c ...");
        for (Node node : nodes) {
            node.start(properties);
        }
        for (Node node : nodes) {
            await("node " + node.name(), node::isReady, this::firstFailure, node::lastOutput);
            System.out.println("  Node " + node.name() + " is ready at " + node.url());
        }
        started = true;
    }

    private Optional<String> firstFailure() {
        return nodes.stream().flatMap(node -> node.failure().stream()).findFirst();
    }

    private Map<String, String> startServers() throws IOException {
        System.out.println("Starting " + mode.store() + " ...");
        Path result = processes.directory().resolve("servers.properties");
        Child servers =
                processes.start("servers", ServersMain.class, serverChoices(), List.of(mode.id(), result.toString()));
        Supplier<Optional<String>> failure = () -> servers.process().isAlive()
                ? Optional.empty()
                : Optional.of(mode.store() + " failed to start. " + servers.lastOutput()
                        + "\n\nAdd -Dmode=raft to run the cluster without a server.");
        await(mode.store(), () -> Files.exists(result), failure, servers::lastOutput);

        Properties connection = new Properties();
        try (InputStream input = Files.newInputStream(result)) {
            connection.load(input);
        }
        connection.forEach((key, value) -> System.out.println("  " + key + "=" + value));
        return select(connection, "");
    }

    /** Returns the properties with which the tests also select a server, such as {@code sync.test.redis}. */
    private static Map<String, String> serverChoices() {
        return select(System.getProperties(), "sync.test.");
    }

    private static Map<String, String> select(Properties properties, String prefix) {
        return properties.stringPropertyNames().stream()
                .filter(key -> key.startsWith(prefix))
                .collect(Collectors.toMap(key -> key, properties::getProperty));
    }

    private Map<String, String> raftProperties() {
        String members = nodes.stream()
                .map(node -> node.name() + "=" + Node.HOST + ":" + Ports.free())
                .collect(Collectors.joining(","));
        return Map.of(
                "spring.profiles.include", "raft",
                "sync.raft.members", members,
                "sync.raft.name", "${sample.node}",
                "sync.raft.directory", "${java.io.tmpdir}/raft-${sample.node}");
    }

    private void await(
            String subject, BooleanSupplier ready, Supplier<Optional<String>> failure, Supplier<String> output) {
        long begin = System.nanoTime();
        Duration nextReport = REPORT_EVERY;
        while (!ready.getAsBoolean()) {
            Optional<String> cause = failure.get();
            LockSupport.parkNanos(POLL.toNanos());
            processes.requireOpen(); // Ctrl-C also ends the children, which is no failure.
            if (cause.isPresent()) {
                throw new ClusterException(cause.get());
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - begin);
            if (waited.compareTo(START_WITHIN) > 0) {
                throw new ClusterException("The start of " + subject + " took more than " + START_WITHIN.toMinutes()
                        + " minutes. " + output.get());
            }
            if (waited.compareTo(nextReport) > 0) {
                System.out.println("  Waiting for " + subject + " (" + waited.toSeconds() + " s)");
                nextReport = nextReport.plus(REPORT_EVERY);
            }
        }
    }
}
