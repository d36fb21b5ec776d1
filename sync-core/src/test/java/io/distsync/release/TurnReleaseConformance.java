package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.Turns;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.backend.faults.Store;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a published release and this build wait in the same queue for their turns. */
@ServerTest
@ParameterizedClass(name = "release {0}")
@MethodSource("releases")
@TestInstance(Lifecycle.PER_CLASS)
abstract class TurnReleaseConformance {

    private final Store.Kind mode;

    @Parameter
    Release release;

    private Store servers;
    private Processes processes;
    private Node published;
    private Node current;

    TurnReleaseConformance(Store.Kind mode) {
        this.mode = mode;
    }

    static List<Release> releases() {
        return Release.since("0.3.0", Library.CORE);
    }

    @BeforeParameterizedClassInvocation
    void start() {
        servers = mode.start(Durability.NONE);
        processes = new Processes();
        published = NodeProcess.launch(processes, release, servers.arguments());
        // The published release connects first, so it creates the tables of a database.
        eventually().untilAsserted(() -> published.head("probe"));
        current = NodeProcess.launch(processes, Release.current(), servers.arguments());
        eventually().untilAsserted(() -> current.head("probe"));
    }

    @AfterParameterizedClassInvocation
    void stop() {
        processes.close();
        servers.close();
    }

    Stream<Arguments> directions() {
        return Stream.of(Arguments.of(published, current), Arguments.of(current, published));
    }

    @ParameterizedTest
    @MethodSource("directions")
    void turnPassesToOtherNodeWhenItsHolderCommits(Node holder, Node waiter) {
        beforeAnyExpiry(state -> {
            assertThat(holder.requestTurn(state)).isEqualTo("1");
            assertThat(waiter.requestTurn(state)).isNull();

            assertThat(holder.writeInTurn(state, 2)).as("a place remains").isTrue();

            assertThat(waiter.requestTurn(state)).isEqualTo("2");
            assertThat(waiter.writeInTurn(state, 3)).as("a place remains").isFalse();
        });
    }

    @ParameterizedTest
    @MethodSource("directions")
    void turnPassesToOtherNodeWhenItsHolderLeaves(Node holder, Node waiter) {
        beforeAnyExpiry(state -> {
            assertThat(holder.requestTurn(state)).isEqualTo("1");
            assertThat(waiter.requestTurn(state)).isNull();

            holder.leaveQueue(state);

            eventually().until(() -> waiter.requestTurn(state), "1"::equals);
        });
    }

    @ParameterizedTest
    @MethodSource("directions")
    void otherNodeExpiresAnAbandonedPlace(Node holder, Node waiter) {
        AtomicReference<String> blocked = new AtomicReference<>();
        beforeAnyExpiry(state -> {
            assertThat(holder.requestTurn(state)).isEqualTo("1");
            assertThat(waiter.requestTurn(state)).isNull();
            blocked.set(state);
        });

        eventually().until(() -> waiter.requestTurn(blocked.get()), "1"::equals);
    }

    @Test
    void contendingUpdatesTakeTurnsOnBothNodes() {
        int batch = 50;
        AtomicInteger updates = new AtomicInteger();
        published.listen("contended");

        eventually().until(() -> {
            CompletableFuture<Integer> publishedTurns =
                    CompletableFuture.supplyAsync(() -> published.incrementCountingTurns("contended", batch));
            int currentTurns = current.incrementCountingTurns("contended", batch);
            updates.addAndGet(2 * batch);
            return publishedTurns.join() > 0 && currentTurns > 0;
        });

        List<Long> all = LongStream.rangeClosed(1, updates.get()).boxed().toList();
        eventually()
                .untilAsserted(
                        () -> assertThat(published.receivedValues("contended")).isEqualTo(all));
    }

    /** Runs a scenario on a new state. A run in which a place may have expired proves nothing, and is repeated. */
    private void beforeAnyExpiry(Consumer<String> scenario) {
        eventually().until(() -> {
            String state = newState();
            long deadline = System.nanoTime() + Turns.PLACE_LIFETIME.toNanos();
            Throwable failure = catchThrowable(() -> scenario.accept(state));
            boolean inTime = System.nanoTime() - deadline < 0;
            if (inTime && failure != null) {
                throw new AssertionError(failure);
            }
            return inTime;
        });
    }

    /** Creates a state with the value 1. */
    private String newState() {
        String state = UUID.randomUUID().toString();
        published.increment(state, 1);
        return state;
    }
}
