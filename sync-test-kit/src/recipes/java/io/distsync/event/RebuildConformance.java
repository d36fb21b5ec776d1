package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.RejectedException;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.version.Version;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for cancelled and empty rebuilds. */
abstract class RebuildConformance extends ProjectionTestBase {

    @ParameterizedTest
    @EnumSource
    @DisplayName("V5: a cancelled rebuild replaces nothing, and the next rebuild starts from the beginning")
    void cancelledRebuild(Kind kind) {
        Node node = new Node();
        repaired = true;
        Running running = start(node, kind, FailurePolicy.STOP);
        assertThat(running.sumAt(node.book("a", 1, POISON))).isEqualTo(POISON + 1);
        repaired = false;
        running.projection().rebuild();
        running.when(State.FAILED);

        running.projection().cancelRebuild();

        assertThat(running.when(State.RUNNING).rebuild()).isNull();
        assertThatIllegalStateException().isThrownBy(running.projection()::skip);
        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(POISON + 3);
        repaired = true;
        node.store.erase("a", 1);
        running.projection().resume();
        assertThat(running.sumAt(node.book("a", 4))).isEqualTo(POISON + 7);
        assertThat(running.projection().status().active().number()).isEqualTo(1);

        running.projection().rebuild();
        running.when(status -> status.active().number() == 3);
        assertThat(running.sum()).isEqualTo(POISON + 6);
    }

    @Test
    @DisplayName("V7: a rebuild prevents trimming until it is cancelled")
    void trimAfterCancellation() {
        Node node = new Node();
        repaired = true;
        Version end = node.book("a", POISON);
        Running running = start(node, Kind.MAP, FailurePolicy.STOP);
        assertThat(running.sumAt(end)).isEqualTo(POISON);
        repaired = false;
        running.projection().rebuild();
        running.when(State.FAILED);
        assertThatThrownBy(() -> node.store.trim(end)).isInstanceOf(RejectedException.class);

        running.projection().cancelRebuild();

        eventually().ignoreException(RejectedException.class).until(() -> node.store.trim(end) == 1);
    }

    @Test
    void cancelledRebuildPreventsTrimmingWhileItCanStillComplete() {
        Node node = new Node();
        Version first = node.book("a", 1);
        Version end = node.book("a", POISON);
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        repaired = true;
        Running running = start(node, Kind.MAP, FailurePolicy.PARK, event -> {
            if (!repaired) {
                entered.complete(null);
                released.join();
            }
            return event.amount();
        });
        assertThat(running.sumAt(end)).isEqualTo(POISON + 1);
        // This trim succeeds once the progress of the active generation is stored.
        eventually().ignoreException(RejectedException.class).until(() -> node.store.trim(first) == 1);
        repaired = false;
        try {
            running.projection().rebuildAcceptingLoss();
            assertThat(entered).succeedsWithin(BOUND);

            running.projection().cancelRebuild();

            assertThatThrownBy(() -> node.store.trim(end)).isInstanceOf(RejectedException.class);
        } finally {
            released.complete(null);
        }
        running.when(status -> status.active().number() == 2);
        assertThat(running.sum()).isEqualTo(POISON);
    }

    @Test
    @DisplayName("V7: a generation that starts after all events were trimmed has caught up")
    void everythingTrimmed() {
        Node node = new Node();
        Version end = node.book("a", 1);
        node.store.trim(end);
        Running running = start(node, Kind.MAP, FailurePolicy.STOP);
        running.when(State.FAILED);

        running.projection().rebuildAcceptingLoss();

        assertThat(running.when(status -> status.active().number() == 2).active())
                .extracting(ProjectionStatus.Generation::checkpoint, ProjectionStatus.Generation::lag)
                .containsExactly(end, 0L);
        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(2);
    }
}
