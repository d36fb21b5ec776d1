package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.testsupport.tier.ServerAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An application of several {@link LoadedNode}s on which a row of the operations suite performs its procedures. */
abstract class Deployment implements AutoCloseable {

    /* Threads. Only the test thread calls a deployment. */

    /** The limit for every wait. It is generous because build machines may be slow. */
    static final Duration PROCEDURE_TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_REPORTED = 3;

    private final Path directory;
    private final Processes processes = new Processes();
    private final LoadHistory history = new LoadHistory();
    private final Map<String, LoadedNode> running = new TreeMap<>();
    private Release release = Release.current();
    private int starts;

    Deployment(Path directory) {
        ServerAccess.require("nodes in other processes");
        this.directory = directory;
    }

    /** Returns the configuration that a node reads if it starts now. */
    abstract NodeSettings settings(String name);

    /** Returns a path in a directory that is deleted after the row. */
    Path path(String name) {
        return directory.resolve(name);
    }

    /** Copies a file or a directory. */
    static void copy(Path source, Path target) throws IOException {
        Files.createDirectories(target.getParent());
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
        }
    }

    /** Moves a file or a directory out of the way, if it exists. */
    void discard(Path file) throws IOException {
        if (Files.exists(file)) {
            Files.move(file, Files.createTempDirectory(directory, "discarded").resolve("old"));
        }
    }

    LoadHistory history() {
        return history;
    }

    /** Returns the names of the running nodes. */
    List<String> names() {
        return List.copyOf(running.keySet());
    }

    LoadedNode node(String name) {
        return Objects.requireNonNull(running.get(name), name);
    }

    /** Selects the release for all later starts. */
    void install(Release value) {
        release = value;
    }

    /** Starts nodes without waiting for them. */
    void launch(List<String> names) {
        names.forEach(name -> launch(name, settings(name)));
    }

    private void launch(String name, NodeSettings settings) {
        starts++;
        running.put(name, new LoadedNode(name + starts, settings, release, processes, history));
    }

    /** Starts nodes that restore a backup, and waits until all nodes work. */
    void startRestoring(List<String> names, Path file) {
        names.forEach(name -> launch(name, settings(name).with(NodeSettings.Setting.RESTORE_FILE, file)));
        awaitWork();
    }

    /** Starts nodes, and waits until all nodes work. */
    void start(List<String> names) {
        launch(names);
        awaitWork();
    }

    /** Stops nodes gracefully. All of them finish their calls before the first one stops. */
    void stop(List<String> names) {
        List<LoadedNode> nodes = names.stream().map(this::node).toList();
        nodes.forEach(LoadedNode::drain);
        nodes.forEach(LoadedNode::terminate);
        nodes.forEach(LoadedNode::awaitExit);
        names.forEach(running::remove);
    }

    /** Stops all nodes gracefully and returns their names. */
    List<String> stopAll() {
        List<String> names = names();
        stop(names);
        return names;
    }

    void kill(String name) {
        node(name).kill();
        node(name).awaitExit();
        running.remove(name);
    }

    void restart(String name) {
        stop(List.of(name));
        start(List.of(name));
    }

    void restartOneByOne() {
        names().forEach(this::restart);
    }

    /** Returns the state of the nodes, to explain a failed row. */
    String describe() {
        return "the running nodes are " + names();
    }

    /** Waits until each running node has updated, read and held the lock. */
    void awaitWork() {
        long now = System.nanoTime();
        for (LoadedNode node : running.values()) {
            eventually(node.id() + " updates, reads and locks")
                    .atMost(PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .failFast(
                            () -> assertThat(history.problems()).as("failures").isEmpty())
                    .until(() -> history.hasWorkedSince(node.id(), now));
        }
    }

    /** Waits until all nodes work, ends their load, and asserts all guarantees. */
    void verify() {
        awaitWork();
        running.values().forEach(LoadedNode::drain);
        List<LoggedChange> log = node(names().get(0)).log();
        LoggedChange last = log.get(log.size() - 1);
        for (LoadedNode node : running.values()) {
            assertThat(node.log().equals(log))
                    .as("%s reads the same log", node.id())
                    .isTrue();
            eventually("the listener of " + node.id() + " has the last change")
                    .atMost(PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .until(() -> node.listener().last().version(), last.version()::equals);
        }
        List<String> violations = history.violations(log).entrySet().stream()
                .map(found -> found.getKey() + ", " + found.getValue().size() + " times: "
                        + found.getValue().stream().limit(MAX_REPORTED).toList())
                .toList();
        assertThat(violations).as("violated guarantees").isEmpty();
    }

    @Override
    public void close() {
        processes.close();
    }
}
