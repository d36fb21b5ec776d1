package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Turns;
import io.distsync.backend.faults.Store;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a published release and this build wait in the same queue for their turns. */
abstract class TurnReleaseConformance extends TwoNodes {

    TurnReleaseConformance(Store.Kind mode) {
        super(mode);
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

    /** Runs a scenario on a new state, before one of its places can expire. */
    private void beforeAnyExpiry(Consumer<String> scenario) {
        within(Turns.PLACE_LIFETIME, () -> scenario.accept(newState()));
    }

    /** Creates a state with the value 1. */
    private String newState() {
        String state = UUID.randomUUID().toString();
        published.increment(state, 1);
        return state;
    }
}
