package io.distsync.admin;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphore;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases for the kind {@code semaphores}. */
abstract class SemaphoreInventoryCases extends CoordinationTestBase {

    @Override
    ResourceKind kindOf(Node node) {
        return node.semaphores.inventory();
    }

    private void awaitWaiters(int count) {
        eventually().until(() -> detail("waiterCount").equals(count));
    }

    @Test
    @DisplayName("O14: a release frees the permits of one holder, and a small request does not overtake a large one")
    void release() {
        SyncSemaphore semaphore = new Node(nodes).semaphores.semaphore(name, 4);
        try (Permit stuck = semaphore.tryAcquire(2, BOUND).orElseThrow();
                Permit other = semaphore.tryAcquire(1, BOUND).orElseThrow()) {
            CompletableFuture<LossReason> lost = new CompletableFuture<>();
            stuck.onLost(lost::complete);
            var large = semaphore.tryAcquireAsync(3, BOUND);
            awaitWaiters(1);
            var waiting = semaphore.tryAcquireAsync(1, BOUND);
            awaitWaiters(2);
            assertThat(column("holders", "permits")).containsExactly(2, 1);
            assertThat(column("waiters", "permits")).containsExactly(3, 1);
            assertThat(list(name).get(0).details()).containsEntry("permits", 4).containsEntry("heldPermits", 3);
            assertThat(find().problems()).isEmpty();
            assertWarnsAboutFencing();
            Action release = offered("release");

            kind.perform(release);

            assertThat(lost).succeedsWithin(BOUND).isEqualTo(LossReason.GONE);
            try (Permit next = large.join().orElseThrow()) {
                assertThat(stuck.release()).isEqualTo(Release.ALREADY_LOST);
                assertStale(release);
                assertThat(other.isValid() && next.isValid()).isTrue();
                assertThat(column("holders", "permits")).containsExactly(1, 3);
                waiting.cancel(false);
            }
            assertThatIllegalArgumentException()
                    .as("a release of the capacity")
                    .isThrownBy(() ->
                            kind.perform(new Action("semaphores", name, "release", "q", release.expected(), Map.of())));
        }
    }

    @Test
    @DisplayName("O10: holders stay holders after the semaphore has shrunk")
    void shrunk() {
        SyncSemaphore semaphore = new Node(nodes).semaphores.semaphore(name, 2);
        try (Permit first = semaphore.tryAcquire(BOUND).orElseThrow();
                Permit second = semaphore.tryAcquire(BOUND).orElseThrow()) {
            var waiting = semaphore.tryAcquireAsync(2, BOUND);
            awaitWaiters(1);

            operator.semaphores.semaphore(name, 2).resize(1);

            eventually()
                    .untilAsserted(
                            () -> assertThat(column("holders", "permits")).containsExactly(1, 1));
            assertThat(first.isValid() && second.isValid()).isTrue();
            assertThat(find().problems()).singleElement().asString().contains("requests 2 permits", "only 1");
            waiting.cancel(false);
        }
    }
}
