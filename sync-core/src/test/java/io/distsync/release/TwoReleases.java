package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.backend.faults.Store;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A test base that runs nodes of a published release and of this build on the same servers.
 *
 * @param <K> the description of the data that a node has stored before it was killed
 */
@ServerTest
@ParameterizedClass(name = "release {0}")
@MethodSource("releases")
@TestInstance(Lifecycle.PER_CLASS)
abstract class TwoReleases<K> {

    private final Store.Kind mode;
    private final BiFunction<Release, Node, K> storeData;

    @Parameter
    Release release;

    Store servers;
    Processes processes;

    /** A node of the published release. */
    Node published;

    /** A node of this build. */
    Node current;

    private K killedPublished;
    private K killedCurrent;

    TwoReleases(Store.Kind mode, BiFunction<Release, Node, K> storeData) {
        this.mode = mode;
        this.storeData = storeData;
    }

    List<Release> releases() {
        return Release.published(Library.CORE);
    }

    @BeforeParameterizedClassInvocation
    void start() {
        servers = mode.start(Durability.NONE);
        processes = new Processes();
        Node writingPublished = launch(release);
        // The published release connects first, so it creates the tables of a database.
        eventually().untilAsserted(() -> writingPublished.head("probe"));
        Node writingCurrent = launch(Release.current());
        published = launch(release);
        current = launch(Release.current());
        killedPublished = storeData.apply(release, writingPublished);
        killedCurrent = storeData.apply(Release.current(), writingCurrent);
        processes.kill(writingPublished.pid());
        processes.kill(writingCurrent.pid());
    }

    private Node launch(Release of) {
        return NodeProcess.launch(processes, of, servers.arguments());
    }

    @AfterEach
    void nodesCouldReadEverything() {
        for (Node node : List.of(published, current)) {
            assertThat(node.unreadable()).as("%s", node).isEmpty();
        }
    }

    @AfterParameterizedClassInvocation
    void stop() {
        processes.close();
        servers.close();
    }

    /** Pairs this build with each release since the given one, in both orders. */
    static Stream<Arguments> directionsSince(String published) {
        return Release.since(published, Library.CORE).stream().flatMap(TwoReleases::directionsOf);
    }

    /** Pairs this build with a release, in both orders. */
    static Stream<Arguments> directionsOf(Release release) {
        return Stream.of(Arguments.of(release, Release.current()), Arguments.of(Release.current(), release));
    }

    /** Runs an action on both nodes concurrently. */
    void onBothNodes(Consumer<Node> action) {
        CompletableFuture<Void> first = CompletableFuture.runAsync(() -> action.accept(published));
        action.accept(current);
        first.join();
    }

    /** Pairs each killed node with a live node of the other release. */
    Stream<Arguments> killedNodes() {
        return Stream.of(Arguments.of(killedPublished, current), Arguments.of(killedCurrent, published));
    }
}
