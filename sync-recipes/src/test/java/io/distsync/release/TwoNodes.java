package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.provider.Arguments;

/** A test base that runs one node of the previous release beside one of this build. */
@ServerTest
@TestInstance(Lifecycle.PER_CLASS)
abstract class TwoNodes {

    private final Store.Kind mode;

    final Release release = Release.previous();

    Store servers;
    Processes processes;
    Node published;
    Node current;

    TwoNodes(Store.Kind mode) {
        this.mode = mode;
    }

    @BeforeAll
    void start() {
        servers = mode.start(Durability.NONE);
        processes = new Processes();
        published = NodeProcess.connect(processes, release, servers.arguments()); // creates the tables of a database
        current = NodeProcess.connect(processes, Release.current(), servers.arguments());
    }

    @AfterEach
    void nodesCouldReadEverything() {
        assertThat(List.of(published, current)).flatMap(Node::unreadable).isEmpty();
    }

    @AfterAll
    void stop() {
        processes.close();
        servers.close();
    }

    Stream<Arguments> directions() {
        return Stream.of(Arguments.of(published, current), Arguments.of(current, published));
    }

    /** Runs an action on both nodes concurrently. */
    void onBothNodes(Consumer<Node> action) {
        CompletableFuture<Void> first = CompletableFuture.runAsync(() -> action.accept(published));
        action.accept(current);
        first.join();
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
