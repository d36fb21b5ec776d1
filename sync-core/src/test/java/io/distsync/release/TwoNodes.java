package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A test base that runs one node of a published release beside one of this build. Unlike {@link TwoReleases}, it kills none. */
@ServerTest
@ParameterizedClass(name = "release {0}")
@MethodSource("releases")
@TestInstance(Lifecycle.PER_CLASS)
abstract class TwoNodes {

    private final Store.Kind mode;

    @Parameter
    Release release;

    Store servers;
    Processes processes;
    Node published;
    Node current;

    TwoNodes(Store.Kind mode) {
        this.mode = mode;
    }

    abstract List<Release> releases();

    /** Runs while the store has seen only the published node, which therefore creates the tables of a database. */
    void beforeThisBuildConnects() {}

    @BeforeParameterizedClassInvocation
    void start() {
        servers = mode.start(Durability.NONE);
        processes = new Processes();
        published = connect(release);
        beforeThisBuildConnects();
        current = connect(Release.current());
    }

    private Node connect(Release of) {
        Node node = NodeProcess.launch(processes, of, servers.arguments());
        eventually().untilAsserted(() -> node.head("probe"));
        return node;
    }

    @AfterParameterizedClassInvocation
    void stop() {
        processes.close();
        servers.close();
    }

    Stream<Arguments> directions() {
        return Stream.of(Arguments.of(published, current), Arguments.of(current, published));
    }

    /** Runs a scenario that relies on a lifetime in the store. A run that outlasts it proves nothing, and is repeated. */
    static void within(Duration lifetime, Runnable scenario) {
        eventually().until(() -> {
            long deadline = System.nanoTime() + lifetime.toNanos();
            Throwable failure = catchThrowable(scenario::run);
            boolean inTime = System.nanoTime() - deadline < 0;
            if (inTime && failure != null) {
                throw new AssertionError(failure);
            }
            return inTime;
        });
    }
}
