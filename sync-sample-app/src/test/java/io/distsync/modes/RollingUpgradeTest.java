package io.distsync.modes;

import static io.distsync.modes.UpgradeLoad.EVENTS;
import static io.distsync.modes.UpgradeLoad.JOB;
import static io.distsync.modes.UpgradeLoad.LOCK;
import static io.distsync.modes.UpgradeLoad.MAP;
import static io.distsync.modes.UpgradeLoad.NODE;
import static io.distsync.modes.UpgradeLoad.PROJECTION;
import static io.distsync.modes.UpgradeLoad.STATE;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.lease.FencingToken;
import io.distsync.modes.Observation.Kind;
import io.distsync.modes.UpgradeNode.Command;
import io.distsync.testsupport.ReleasedJars;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Upgrades three nodes of the previous release under an {@link UpgradeLoad}, by the steps of {@code docs/operations/upgrading.md},
 * and rolls one of them back. A failed test keeps the output of the nodes in its temporary directory.
 */
@ServerTest
@FullBuildTest
class RollingUpgradeTest {

    private static final String CURRENT = "current";
    private static final List<String> NAMES = List.of("a", "b", "c");

    /** The test spends most of its time starting JVMs. */
    static final List<String> QUICK_START =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Node> started = new ArrayList<>();
    private final Deque<Node> running = new ArrayDeque<>();

    @ParameterizedTest
    @EnumSource(Store.Mode.class)
    void clusterKeepsItsGuaranteesThroughAnUpgradeAndARollback(Store.Mode mode) throws IOException {
        String published = ReleasedJars.previous();
        try (Store store = new Store(mode, directory)) {
            store.expect(NAMES);
            try {
                startCluster(store, published);
                for (String release : List.of(CURRENT, CURRENT, CURRENT, published)) {
                    replaceOldest(store, release);
                }
                handOverTo(running.getLast());
                verify(running.getLast());
                verifyMap(running);
            } finally {
                started.forEach(node -> node.jvm.close());
            }
        }
    }

    private void startCluster(Store store, String published) throws IOException {
        for (String name : NAMES) {
            start(store, name, published);
        }
        perform(List.of(running.getFirst()), Command.FILL_MAP);
        perform(running, Command.RESUME_MAP);
        awaitWork(running);
    }

    /** The writes to the map pause only for the comparison, so each node stops and starts under load. */
    private void replaceOldest(Store store, String release) throws IOException {
        List<Node> leaving = List.of(running.getFirst());
        verifyMap(leaving);
        perform(running, Command.RESUME_MAP);
        perform(leaving, Command.DRAIN, Command.RESIGN);
        Node oldest = running.remove();
        oldest.jvm.process().getOutputStream().close();
        awaitWhileHealthy(oldest + " stops", () -> !oldest.jvm.process().isAlive());
        assertThat(oldest.jvm.awaitExit()).as("the exit code of %s", oldest).isZero();
        start(store, oldest.name, release);
        perform(List.of(running.getLast()), Command.RESUME_MAP);
        awaitWork(running);
    }

    private void perform(Collection<Node> nodes, Command... commands) throws IOException {
        long since = System.nanoTime();
        for (Node node : nodes) {
            node.send(commands);
        }
        awaitMore(nodes, Kind.COMPLETED, NODE, since, nodes.size() * commands.length);
    }

    private void start(Store store, String name, String release) throws IOException {
        List<String> words = new ArrayList<>(QUICK_START);
        words.addAll(List.of("-cp", release.equals(CURRENT) ? Jvm.CLASS_PATH : Jvm.classPathOf(release)));
        words.addAll(List.of(UpgradeNode.class.getName(), "--node=" + name + started.size()));
        words.addAll(store.arguments(name));
        words.add("--entries=" + UpgradeMap.LARGE);
        Node node = new Node(name, release, Jvm.start(directory, words));
        started.add(node);
        running.add(node);
    }

    /** Makes the node that was rolled back continue the job, the handler and the projection from what new nodes have stored. */
    private void handOverTo(Node heir) throws IOException {
        for (Node node : running) {
            if (!node.equals(heir)) {
                perform(List.of(node), Command.DRAIN, Command.RESIGN);
            }
        }
        awaitWork(List.of(heir));
    }

    /** Waits until all nodes are up. Each must then make progress with every call, and one of them with the background work. */
    private void awaitWork(Collection<Node> nodes) {
        for (Node node : nodes) {
            awaitWhileHealthy(
                    node + " is up", () -> node.observed(Kind.UP, NODE).size() == 2);
            assertThat(node.observed(Kind.UP, NODE)).allMatch(library -> node.isLoadedFrom(library.text()));
        }
        long since = System.nanoTime();
        for (Node node : nodes) {
            awaitMore(List.of(node), Kind.ACKNOWLEDGED, STATE, since, 20);
            awaitMore(List.of(node), Kind.RECEIVED, STATE, since, 20);
            awaitMore(List.of(node), Kind.NOT_APPLIED, STATE, since, 1);
            awaitMore(List.of(node), Kind.ACKNOWLEDGED, EVENTS, since, 5);
            awaitMore(List.of(node), Kind.HELD, LOCK, since, 2);
            awaitMore(List.of(node), Kind.ACKNOWLEDGED, MAP, since, 5);
            awaitMore(List.of(node), Kind.RECEIVED, MAP, since, 20);
        }
        awaitMore(nodes, Kind.RECEIVED, EVENTS, since, 5);
        awaitMore(nodes, Kind.RECEIVED, PROJECTION, since, 5);
        awaitMore(nodes, Kind.HELD, JOB, since, 2);
    }

    private void awaitMore(Collection<Node> nodes, Kind kind, String subject, long since, int count) {
        awaitWhileHealthy(
                kind + " " + subject + " on " + nodes,
                () -> observed(nodes, kind, subject)
                                .filter(each -> each.nanos() - since > 0)
                                .count()
                        >= count);
    }

    private void verify(Node lastWriter) throws IOException {
        perform(List.of(lastWriter), Command.DRAIN);
        running.forEach(node -> awaitLastWrite(node, STATE, STATE));
        awaitLastWrite(lastWriter, EVENTS, EVENTS);
        awaitLastWrite(lastWriter, EVENTS, PROJECTION);

        assertEachWriteCountsOnce(STATE, STATE);
        assertEachWriteCountsOnce(EVENTS, EVENTS);
        assertEachWriteCountsOnce(EVENTS, PROJECTION);
        for (Node node : started) {
            assertConsecutive(
                    "the listener of " + node,
                    node.observed(Kind.RECEIVED, STATE).stream().map(Observation::number));
        }
        assertConsecutive(
                "the due times",
                observed(started, Kind.RECEIVED, JOB)
                        .map(Observation::number)
                        .distinct()
                        .sorted());
        assertOneHolderAtATime(LOCK);
        assertOneHolderAtATime(JOB);
    }

    /** Pauses the writes to the map. Each given node then compares its copy with the store, which it does once before it stops. */
    private void verifyMap(Collection<Node> nodes) throws IOException {
        perform(running, Command.PAUSE_MAP);
        perform(nodes, Command.AUDIT_MAP);
        assertHealthy();
        for (Node node : nodes) {
            assertThat(node.observed(Kind.STORED, MAP))
                    .filteredOn(write -> write.number() != UpgradeMap.ENTRIES_PER_WRITE)
                    .as("the partial or repeated writes that %s reads", node)
                    .isEmpty();
            Set<String> unknown = mapWrites(started, Kind.UNKNOWN);
            assertThat(mapWrites(List.of(node), Kind.STORED))
                    .filteredOn(id -> !unknown.contains(id))
                    .as("the writes that %s reads", node)
                    .hasSameElementsAs(mapWrites(started, Kind.ACKNOWLEDGED));
        }
    }

    private static Set<String> mapWrites(Collection<Node> nodes, Kind kind) {
        return observed(nodes, kind, MAP).map(Observation::text).collect(Collectors.toSet());
    }

    private void awaitLastWrite(Node node, String subject, String receiver) {
        long last = observed(started, Kind.ACKNOWLEDGED, subject)
                .mapToLong(Observation::number)
                .max()
                .orElseThrow();
        awaitWhileHealthy(
                receiver + " " + last + " reaches " + node,
                () -> node.observed(Kind.RECEIVED, receiver).stream().anyMatch(each -> each.number() == last));
    }

    /** Several nodes may receive a write, but always with the same number. */
    private void assertEachWriteCountsOnce(String subject, String receiver) {
        List<Write> received = writes(Kind.RECEIVED, receiver).distinct().toList();
        assertConsecutive(
                receiver,
                Stream.concat(
                        Stream.of(0L), received.stream().map(Write::number).sorted()));
        assertThat(received)
                .as(receiver)
                .containsAll(writes(Kind.ACKNOWLEDGED, subject).toList());
        Set<String> refused = writes(Kind.NOT_APPLIED, subject).map(Write::id).collect(Collectors.toSet());
        assertThat(received)
                .as(receiver)
                .extracting(Write::id)
                .doesNotHaveDuplicates()
                .noneMatch(refused::contains);
    }

    private Stream<Write> writes(Kind kind, String subject) {
        return observed(started, kind, subject).map(each -> new Write(each.number(), each.text()));
    }

    private static void assertConsecutive(String what, Stream<Long> numbers) {
        List<Long> all = numbers.toList();
        for (int i = 1; i < all.size(); i++) {
            assertThat(all.get(i)).as(what).isEqualTo(all.get(i - 1) + 1);
        }
    }

    private void assertOneHolderAtATime(String subject) {
        List<Observation> holds = observed(started, Kind.HELD, subject)
                .sorted(Comparator.comparingLong(Observation::nanos))
                .toList();
        for (int i = 1; i < holds.size(); i++) {
            Observation earlier = holds.get(i - 1);
            Observation later = holds.get(i);
            assertThat(later.nanos() - earlier.nanos())
                    .as("%s after %s", later, earlier)
                    .isGreaterThanOrEqualTo(earlier.number());
            assertThat(FencingToken.parse(later.text())).isGreaterThan(FencingToken.parse(earlier.text()));
        }
    }

    private static Stream<Observation> observed(Collection<Node> nodes, Kind kind, String subject) {
        return nodes.stream().flatMap(node -> node.observed(kind, subject).stream());
    }

    private void awaitWhileHealthy(String what, Callable<Boolean> condition) {
        eventually(what)
                .atMost(Jvm.PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .failFast(this::assertHealthy)
                .until(condition);
    }

    private void assertHealthy() {
        for (Node node : started) {
            assertThat(node.observed())
                    .as("the problems of %s", node)
                    .filteredOn(each -> each.kind() == Kind.PROBLEM)
                    .isEmpty();
        }
        assertThat(running).allMatch(node -> node.jvm.process().isAlive(), "is alive");
    }

    private record Write(long number, String id) {}

    /** The test's side of one {@link UpgradeNode}. */
    private static final class Node {

        private final String name;
        private final String release;
        private final Jvm jvm;
        private final List<Observation> observations = new ArrayList<>();
        private int parsed;

        Node(String name, String release, Jvm jvm) {
            this.name = name;
            this.release = release;
            this.jvm = jvm;
        }

        /** Returns whether the location of a library belongs to the release of this node. */
        boolean isLoadedFrom(String location) {
            return release.equals(CURRENT)
                    ? !ReleasedJars.appearIn(location)
                    : location.endsWith("-" + release + ".jar");
        }

        void send(Command... commands) throws IOException {
            for (Command command : commands) {
                jvm.process().getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
            }
            jvm.process().getOutputStream().flush();
        }

        List<Observation> observed(Kind kind, String subject) {
            return observed().stream()
                    .filter(each -> each.kind() == kind && each.subject().equals(subject))
                    .toList();
        }

        List<Observation> observed() {
            try {
                String output = jvm.output();
                int end = output.lastIndexOf('\n') + 1;
                observations.addAll(Observation.parse(output.substring(parsed, end)));
                parsed = end;
                return observations;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String toString() {
            return name + " (" + release + ", " + jvm.log() + ")";
        }
    }
}
