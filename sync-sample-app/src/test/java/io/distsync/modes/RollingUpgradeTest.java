package io.distsync.modes;

import static io.distsync.modes.UpgradeLoad.EVENTS;
import static io.distsync.modes.UpgradeLoad.JOB;
import static io.distsync.modes.UpgradeLoad.LOCK;
import static io.distsync.modes.UpgradeLoad.NODE;
import static io.distsync.modes.UpgradeLoad.PROJECTION;
import static io.distsync.modes.UpgradeLoad.STATE;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.lease.FencingToken;
import io.distsync.modes.Observation.Kind;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.io.UncheckedIOException;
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
 * Upgrades three nodes of a published release under an {@link UpgradeLoad}, by the steps of {@code docs/operations/upgrading.md},
 * and rolls one of them back. A failed test keeps the output of the nodes in its temporary directory.
 */
@ServerTest
@FullBuildTest
class RollingUpgradeTest {

    private static final String PREVIOUS = "0.3.0";
    private static final String CURRENT = "current";
    private static final List<String> NAMES = List.of("a", "b", "c");

    /** The test spends most of its time starting JVMs. */
    private static final List<String> QUICK_START =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Node> started = new ArrayList<>();
    private final Deque<Node> running = new ArrayDeque<>();

    @ParameterizedTest
    @EnumSource(Store.Mode.class)
    void clusterKeepsItsGuaranteesThroughAnUpgradeAndARollback(Store.Mode mode) throws IOException {
        run(mode, PREVIOUS);
    }

    /** The nodes of this release take no turns, and create a PostgreSQL database with layout 1. */
    @ParameterizedTest
    @EnumSource(Store.Mode.class)
    void clusterOfAnEarlierReleaseKeepsItsGuaranteesToo(Store.Mode mode) throws IOException {
        run(mode, "0.2.0");
    }

    private void run(Store.Mode mode, String published) throws IOException {
        try (Store store = new Store(mode, directory)) {
            store.expect(NAMES);
            try {
                upgradeAndRollBack(store, published);
                handOverTo(running.getLast());
                verify(running.getLast());
            } finally {
                started.forEach(node -> node.jvm.close());
            }
        }
    }

    private void upgradeAndRollBack(Store store, String published) throws IOException {
        for (String name : NAMES) {
            start(store, name, published);
        }
        awaitWork(running);
        for (String release : List.of(CURRENT, CURRENT, CURRENT, published)) {
            Node oldest = running.remove();
            oldest.jvm.process().getOutputStream().close();
            awaitWhileHealthy(oldest + " stops", () -> !oldest.jvm.process().isAlive());
            assertThat(oldest.jvm.awaitExit()).as("the exit code of %s", oldest).isZero();
            start(store, oldest.name, release);
            awaitWork(running);
        }
    }

    private void start(Store store, String name, String release) throws IOException {
        List<String> words = new ArrayList<>(QUICK_START);
        words.addAll(List.of("-cp", release.equals(CURRENT) ? Jvm.CLASS_PATH : Jvm.classPathOf(release)));
        words.addAll(List.of(UpgradeNode.class.getName(), "--node=" + name + started.size()));
        words.addAll(store.arguments(name));
        Node node = new Node(name, release, Jvm.start(directory, words));
        started.add(node);
        running.add(node);
    }

    /** Makes the node that was rolled back continue the job, the handler and the projection from what new nodes have stored. */
    private void handOverTo(Node heir) throws IOException {
        for (Node node : running) {
            if (!node.equals(heir)) {
                node.proceed(2);
                awaitWhileHealthy(
                        node + " resigns",
                        () -> !node.observed(Kind.RESIGNED, NODE).isEmpty());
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
        lastWriter.proceed(1);
        awaitWhileHealthy(
                "the calls end", () -> !lastWriter.observed(Kind.DRAINED, NODE).isEmpty());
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
                    ? !location.contains("/resources/releases/")
                    : location.endsWith("-" + release + ".jar");
        }

        /** Lets the node take further steps of its shutdown. */
        void proceed(int steps) throws IOException {
            jvm.process().getOutputStream().write(new byte[steps]);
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
