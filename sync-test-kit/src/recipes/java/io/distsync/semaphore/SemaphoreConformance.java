package io.distsync.semaphore;

import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.SyncMap;
import io.distsync.Together;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.QueueEntry;
import io.distsync.lease.HoldStatus;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.testsupport.prerequisite.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies the guarantees of {@link SyncSemaphores} on every backend. The class is long because it lists independent
 * cases for all semaphore rules, so that a backend runs them with a single subclass.
 */
@Tag("semaphores")
public abstract class SemaphoreConformance extends RecipeConformance {

    /** Shorter than the default lease, so that an expiring lease cannot end a wait. */
    private static final Duration WITHIN_LEASE = Duration.ofSeconds(20);

    private static final Duration LEASE = Duration.ofSeconds(6);

    private static final Duration SHORT = Duration.ofMillis(500);

    /** Leaves a busy machine enough time to reply. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private static final class Node extends RecipeNodes.Node {

        private final String prefix;
        private final SyncSemaphores semaphores;

        Node(RecipeNodes nodes) {
            this(nodes, LEASE);
        }

        Node(RecipeNodes nodes, Duration lease) {
            this(nodes, lease, CALL_TIMEOUT);
        }

        /** @param timeout the timeout of the service */
        Node(RecipeNodes nodes, Duration lease, Duration timeout) {
            super(nodes, settings -> settings.timeout(timeout));
            prefix = "semaphore:" + nodes.unique("");
            semaphores = SyncSemaphores.builder(service())
                    .owner(name())
                    .prefix(prefix)
                    .lease(lease)
                    .time(time())
                    .build();
        }

        SyncSemaphore semaphore(int permits) {
            return semaphores.semaphore("x", permits);
        }

        /** Returns the map that stores the queue of {@link #semaphore}. */
        SyncMap<Contender> stored() {
            return service().map(Topic.of(prefix + "x", Contender.class));
        }

        List<String> disagreements() {
            return Disagreements.of(service().backend()).messages();
        }

        int queueLength() {
            return stored().read(Selection.first(QueueEntry.KEY_PREFIX, 1_000))
                    .entries()
                    .size();
        }

        @Override
        protected void closeRecipe() {
            semaphores.close();
        }
    }

    private final List<Permit> taken = new CopyOnWriteArrayList<>();

    /** Closing {@link SyncSemaphores} does not release open permits. */
    @AfterEach
    void release() {
        taken.forEach(Permit::close);
    }

    private Permit held(Optional<Permit> permit) {
        assertThat(permit).as("the permit").isPresent();
        taken.add(permit.get());
        assertThat(permit.get().isValid()).isTrue();
        return permit.get();
    }

    private Permit acquire(SyncSemaphore semaphore) {
        return held(semaphore.tryAcquire(WITHIN_LEASE));
    }

    private Permit granted(CompletableFuture<Optional<Permit>> pending) {
        assertThat(pending).succeedsWithin(BOUND);
        return held(pending.join());
    }

    private static Optional<Permit> tryNow(SyncSemaphore semaphore) {
        return semaphore.tryAcquire(Duration.ZERO);
    }

    // --- acquiring and releasing ------------------------------------------------------------------------------------

    @Test
    @DisplayName("P1: threads of two nodes can hold all permits, but never more")
    void exclusion() {
        Node[] both = {new Node(nodes), new Node(nodes)};
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger peak = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        Together.run(8, thread -> {
            SyncSemaphore semaphore = both[thread % 2].semaphore(3);
            for (int n = 0; n < 25; n++) {
                int last = semaphore.withPermit(WITHIN_LEASE, permit -> {
                    peak.accumulateAndGet(inside.incrementAndGet(), Math::max);
                    done.incrementAndGet();
                    return inside.getAndDecrement();
                });
                assertThat(last).isBetween(1, 3);
            }
        });
        assertThat(peak).hasValueLessThanOrEqualTo(3).hasValueGreaterThan(0);
        assertThat(done).hasValue(200);
        assertThat(both[1].semaphore(3).availablePermits()).isEqualTo(3);
        Deque<Permit> permits = new ArrayDeque<>();
        for (int i = 0; i < 3; i++) {
            permits.add(acquire(both[i % 2].semaphore(3)));
        }
        assertThat(tryNow(both[0].semaphore(3))).isEmpty();
        permits.forEach(permit -> assertThat(permit.release()).isEqualTo(Release.RELEASED));
    }

    @Test
    @DisplayName("P2: permits are granted in arrival order, and a smaller request does not overtake")
    void firstComeFirstServed() {
        Node[] both = {new Node(nodes), new Node(nodes)};
        Permit first = acquire(both[0].semaphore(2));
        List<Integer> order = Collections.synchronizedList(new ArrayList<>());
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            int number = i;
            int permits = 2 - i % 2;
            all.add(both[i / 2 % 2]
                    .semaphore(2)
                    .tryAcquireAsync(permits, WITHIN_LEASE)
                    .thenAccept(granted -> {
                        order.add(number);
                        assertThat(granted.orElseThrow().release()).isEqualTo(Release.RELEASED);
                    }));
            int waiting = i + 2;
            eventually().until(() -> both[0].queueLength() == waiting);
        }
        assertThat(order).isEmpty();
        first.close();
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .orTimeout(WITHIN_LEASE.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertThat(order).isEqualTo(IntStream.range(0, 8).boxed().toList());
        eventually().atMost(WITHIN_LEASE).until(() -> both[0].queueLength() == 0);
    }

    @Test
    @DisplayName("P3: a second release frees no further permit")
    void releaseTwice() {
        SyncSemaphore semaphore = new Node(nodes).semaphore(2);
        Permit first = acquire(semaphore);
        Permit second = acquire(semaphore);
        assertThat(first.release()).isEqualTo(Release.RELEASED);
        assertThat(first.release()).isEqualTo(Release.RELEASED);
        first.close();
        assertThat(first.isValid()).isFalse();
        Permit third = acquire(semaphore);
        assertThat(tryNow(semaphore)).isEmpty();
        assertThat(second.isValid()).isTrue();
        assertThat(third.isValid()).isTrue();
        assertThat(semaphore.availablePermits()).isZero();
    }

    @Test
    @DisplayName("P3: a cancelled request takes no permit")
    void cancel() {
        Node node = new Node(nodes);
        SyncSemaphore semaphore = node.semaphore(1);
        Permit held = acquire(semaphore);
        CompletableFuture<Optional<Permit>> waiting = semaphore.tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> node.queueLength() == 2);
        assertThat(waiting.cancel(false)).isTrue();
        eventually().atMost(WITHIN_LEASE).until(() -> node.queueLength() == 1);
        assertThat(tryNow(semaphore)).isEmpty();
        eventually().atMost(WITHIN_LEASE).until(() -> node.queueLength() == 1);
        assertThat(held.release()).isEqualTo(Release.RELEASED);
        assertThat(acquire(semaphore).release()).isEqualTo(Release.RELEASED);
    }

    // --- the number of permits --------------------------------------------------------------------------------------

    @Test
    @DisplayName("P4: a larger capacity immediately admits waiters on all nodes")
    void grow() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Permit held = acquire(a.semaphore(1));
        CompletableFuture<Optional<Permit>> here = a.semaphore(1).tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> a.queueLength() == 2);
        CompletableFuture<Optional<Permit>> there = b.semaphore(1).tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> a.queueLength() == 3);
        b.semaphore(1).resize(3);
        assertThat(here).succeedsWithin(BOUND);
        assertThat(there).succeedsWithin(BOUND);
        assertThat(held(here.join()).release()).isEqualTo(Release.RELEASED);
        assertThat(held(there.join()).release()).isEqualTo(Release.RELEASED);
        assertThat(held.isValid()).isTrue();
        assertThat(a.semaphore(1).permits()).isEqualTo(3);
        assertThat(a.semaphore(1).availablePermits()).isEqualTo(2);
    }

    @Test
    @DisplayName("P4: a smaller capacity keeps the holders and blocks requests until enough permits are released")
    void shrink() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        List<Permit> held = List.of(acquire(a.semaphore(3)), acquire(a.semaphore(3)), acquire(b.semaphore(3)));
        a.semaphore(3).resize(1);
        assertThat(held).allMatch(Permit::isValid);
        CompletableFuture<Optional<Permit>> waiting = b.semaphore(3).tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> a.queueLength() == 4);
        held.get(0).close();
        held.get(2).close();
        eventually().atMost(WITHIN_LEASE).until(() -> a.queueLength() == 2);
        assertThat(tryNow(b.semaphore(3))).isEmpty();
        assertThat(waiting).isNotDone();
        held.get(1).close();
        assertThat(granted(waiting).release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("P4: a node with a stale capacity grants neither too many nor too few permits")
    @Needs(FEED_DELAY)
    void staleCapacity() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        List<Permit> held = List.of(acquire(a.semaphore(2)), acquire(a.semaphore(2)));
        CompletableFuture<Optional<Permit>> waiting = a.semaphore(2).tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> a.queueLength() == 3);
        a.holdFeeds();
        b.semaphore(2).resize(1);
        held.get(0).close();
        assertThat(tryNow(a.semaphore(2))).isEmpty();
        assertThat(waiting).isNotDone();
        a.releaseFeeds();
        held.get(1).close();
        granted(waiting);
        b.semaphore(2).resize(5);
        held(tryNow(a.semaphore(2)));
        held(tryNow(a.semaphore(2)));
        held(tryNow(b.semaphore(2)));
    }

    @Test
    @DisplayName("P4: no declaration overrides a resize")
    void storeDecides() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Permit first = acquire(a.semaphore(1));
        a.semaphore(1).resize(1);
        assertThat(b.semaphore(9).permits()).isEqualTo(1);
        assertThat(tryNow(b.semaphore(9))).isEmpty();
        a.semaphore(1).resize(0);
        first.close();
        assertThat(tryNow(b.semaphore(9))).isEmpty();
        b.semaphore(9).resize(1);
        assertThat(acquire(b.semaphore(9)).release()).isEqualTo(Release.RELEASED);
    }

    // --- leases -----------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("P5: a paused holder loses its permits to other requests and is notified")
    @Needs(STORE_TIME)
    void pausedHolder() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Permit one = acquire(a.semaphore(2));
        Permit other = acquire(a.semaphore(2));
        List<LossReason> lost = new CopyOnWriteArrayList<>();
        one.onLost(lost::add);
        a.wakeAfter(LEASE);
        nodes.advance(LEASE);
        List<Permit> now = List.of(acquire(b.semaphore(2)), acquire(b.semaphore(2)));
        assertThat(one.isValid()).isFalse();
        assertThat(other.isValid()).isFalse();
        eventually().untilAsserted(() -> assertThat(lost).containsExactly(LossReason.EXPIRED));
        assertThat(one.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(other.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(now).allMatch(Permit::isValid);
        assertThat(b.semaphore(2).availablePermits()).isZero();
    }

    @Test
    @DisplayName("P5: the leases of holders and waiters are renewed")
    @Needs(STORE_TIME)
    void renewal() {
        Node a = new Node(nodes, Duration.ofMillis(1_500));
        Permit held = acquire(a.semaphore(1));
        CompletableFuture<Optional<Permit>> waiting = a.semaphore(1).tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> a.queueLength() == 2);
        for (int i = 0; i < 3; i++) {
            awaitRenewal(held::remaining);
            nodes.advance(Duration.ofMillis(600));
        }
        assertThat(held.isValid()).isTrue();
        assertThat(waiting).isNotDone();
        held.close();
        assertThat(granted(waiting).release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("P5: a waiter whose entry is lost joins the queue again")
    void waiterRejoinsAfterLosingItsEntry() {
        Node a = new Node(nodes);
        Node b = new Node(nodes, Duration.ofMillis(300));
        Permit held = acquire(a.semaphore(1));
        CompletableFuture<Optional<Permit>> waiting = b.semaphore(1).tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> a.queueLength() == 2);
        a.stored()
                .remove(a.stored()
                        .read(Selection.last(QueueEntry.KEY_PREFIX, 1))
                        .entries()
                        .get(0)
                        .key());
        eventually().until(() -> a.queueLength() == 2);
        held.close();
        assertThat(granted(waiting).release()).isEqualTo(Release.RELEASED);
    }

    // --- closing, failures and arguments ----------------------------------------------------------------------------

    @Test
    @DisplayName("P6: closing ends all waits, and permits in use stay valid until they are released")
    void closing() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Permit held = acquire(a.semaphore(1));
        CompletableFuture<Optional<Permit>> waiting = a.semaphore(1).tryAcquireAsync(WITHIN_LEASE);
        eventually().until(() -> b.queueLength() == 2);
        a.closeRecipe();
        assertThat(waiting)
                .failsWithin(WITHIN_LEASE)
                .withThrowableThat()
                .withCauseInstanceOf(SyncException.class) // the reply to the join may still be in flight
                .withMessageContaining("closed");
        assertThat(b.queueLength()).isEqualTo(1);
        assertThat(held.isValid()).isTrue();
        assertThat(tryNow(b.semaphore(1))).isEmpty();
        assertThat(held.release()).isEqualTo(Release.RELEASED);
        assertThat(held(b.semaphore(1).tryAcquire(LEASE.dividedBy(2))).release())
                .isEqualTo(Release.RELEASED);
        assertThatThrownBy(() -> a.semaphore(1).tryAcquire(Duration.ZERO))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("semaphore 'x'");
    }

    @Test
    @DisplayName("P7: with a slow store and a zero wait, exactly two of three nodes acquire the two free permits")
    void slowStore() {
        List<Node> all = List.of(new Node(nodes), new Node(nodes), new Node(nodes));
        all.forEach(node -> node.delayAnswers(Duration.ofMillis(200)));
        List<CompletableFuture<Optional<Permit>>> pending = all.stream()
                .map(node -> node.semaphore(2).tryAcquireAsync(Duration.ZERO))
                .toList();
        pending.forEach(result -> assertThat(result).succeedsWithin(BOUND));
        assertThat(pending.stream().flatMap(result -> result.join().stream()))
                .hasSize(2)
                .allSatisfy(permit -> assertThat(permit.release()).isEqualTo(Release.RELEASED));
        eventually().atMost(WITHIN_LEASE).until(() -> all.get(0).queueLength() == 0);
    }

    @Test
    @DisplayName("P7: during an outage, a call fails within the service timeout or the wait, whichever is longer")
    @Needs(CONNECTION)
    void outageFailsTheCallInTime() {
        Node a = new Node(nodes, LEASE, Duration.ofSeconds(1));
        acquire(a.semaphore(1)).close();
        a.cut();
        for (Duration wait : List.of(Duration.ZERO, Duration.ofSeconds(2))) {
            assertThat(a.semaphore(1).tryAcquireAsync(wait))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(SyncException.class);
        }
        a.heal();
        Node b = new Node(nodes);
        eventually().atMost(WITHIN_LEASE).until(() -> b.queueLength() == 0);
    }

    @Test
    @DisplayName("P8: invalid arguments are rejected before any I/O")
    void badArguments() {
        Node a = new Node(nodes);
        for (int permits : new int[] {-1, 0, SyncSemaphores.MAX_PERMITS + 1}) {
            assertThatThrownBy(() -> a.semaphore(permits))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("" + permits);
            assertThatThrownBy(() -> a.semaphore(1).tryAcquire(permits, WITHIN_LEASE))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("" + permits);
        }
        assertThatThrownBy(() -> a.semaphore(1).resize(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> a.semaphore(1).tryAcquire(Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("-1 ms");
        assertThatThrownBy(() -> a.semaphores.semaphore("", 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> SyncSemaphores.builder(a.service()).lease(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("P8: a busy semaphore and a failing action throw different exceptions")
    void scoped() {
        SyncSemaphore semaphore = new Node(nodes).semaphore(1);
        IllegalStateException thrown = new IllegalStateException("by the action");
        assertThatThrownBy(() -> semaphore.withPermit(WITHIN_LEASE, permit -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        try (Permit permit = acquire(semaphore)) {
            assertThat(permit.name()).isEqualTo("x");
            assertThatThrownBy(() -> semaphore.withPermit(SHORT, other -> "never"))
                    .isInstanceOf(NoPermitException.class)
                    .hasMessageContaining("'x'");
        }
    }

    @Test
    @DisplayName("P8: the message says when a caller waited for its own permit")
    void nested() {
        SyncSemaphore semaphore = new Node(nodes).semaphore(1);
        assertThatThrownBy(() ->
                        semaphore.withPermit(WITHIN_LEASE, outer -> semaphore.withPermit(SHORT, inner -> "never")))
                .isInstanceOf(NoPermitException.class)
                .hasMessageContaining("semaphore 'x' was held by the calling thread itself");
    }

    @Test
    @DisplayName("P8: a checked exception of an action propagates unchanged, and the permit is released")
    void checkedExceptions() throws Exception {
        SyncSemaphore semaphore = new Node(nodes).semaphore(1);
        IOException thrown = new IOException("by the action");
        assertThatThrownBy(() -> semaphore.runWithPermit(WITHIN_LEASE, permit -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        assertThatThrownBy(() -> semaphore.callWithPermit(WITHIN_LEASE, permit -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        List<String> called = new ArrayList<>();
        semaphore.runWithPermit(WITHIN_LEASE, permit -> called.add(permit.name()));
        assertThat(called).containsExactly("x");
        assertThat(semaphore.callWithPermit(WITHIN_LEASE, Permit::name)).isEqualTo("x");
    }

    @Test
    @DisplayName("P9: any text is a name, and two names never share a semaphore")
    void names() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        List<Permit> all = NAMES.stream()
                .map(name -> held(a.semaphores.semaphore(name, 1).tryAcquire(WITHIN_LEASE)))
                .toList();
        assertThat(all).extracting(Permit::name).isEqualTo(NAMES);
        assertThat(a.semaphores.status()).extracting(HoldStatus::name).containsExactlyInAnyOrderElementsOf(NAMES);
        assertThat(NAMES)
                .allSatisfy(name -> assertThat(b.semaphores.semaphore(name, 1).tryAcquire(Duration.ZERO))
                        .isEmpty());
    }

    @Test
    @DisplayName("P4: a resize is no disagreement until the declared number changes")
    void resizeIsIntended() {
        new Node(nodes).semaphore(4).resize(8);
        Node restarted = new Node(nodes);

        acquire(restarted.semaphore(4));
        assertThat(restarted.disagreements()).isEmpty();

        acquire(restarted.semaphore(2));
        assertThat(restarted.disagreements()).singleElement().asString().contains("resize(2)");
    }

    @Test
    @DisplayName("P4: the declared number applies, whether it is lower or higher than an earlier one")
    void declaredNumberApplies() {
        Node earlier = new Node(nodes);
        Permit first = acquire(earlier.semaphore(8));
        Node changed = new Node(nodes);

        acquire(changed.semaphore(2));
        assertThat(tryNow(changed.semaphore(2))).isEmpty();
        assertThat(changed.semaphore(2).permits()).isEqualTo(2);
        eventually()
                .until(() -> earlier.stored()
                                .get(SyncSemaphore.CAPACITY)
                                .orElseThrow()
                                .value()
                                .permits()
                        == 2);

        CompletableFuture<Optional<Permit>> waiting = changed.semaphore(2).tryAcquireAsync(WITHIN_LEASE);
        first.close();
        granted(waiting);
        held(tryNow(new Node(nodes).semaphore(3)));
        assertThat(changed.disagreements()).isEmpty();
    }

    @Test
    @Needs(ADMIN)
    @DisplayName("P10: an unused semaphore expires, unless a node of any release has resized it")
    void onlyAResizedSemaphoreStays() {
        Node resizer = new Node(nodes);
        assumeTrue(resizer.service().backend().admin().isPresent(), "the backend does not implement StoreAdmin");
        resizer.semaphores.semaphore("resized", 1).resize(2);
        Node user = new Node(nodes);
        Permit kept = acquire(resizer.semaphores.semaphore("held", 2));
        List<String> names = List.of("once", "resized", "held");
        names.forEach(name -> acquire(user.semaphores.semaphore(name, 2)).close());

        user.semaphores.close();

        StoreAccess store = new StoreAccess(resizer.service());
        assertThat(names)
                .filteredOn(name -> store.describe(user.prefix + name)
                        .filter(topic -> topic.options().idleMillis() == Long.MAX_VALUE)
                        .isPresent())
                .containsExactly("resized", "held");
        assertThat(kept.isValid()).isTrue();
        assertThat(resizer.semaphores.semaphore("resized", 1).permits()).isEqualTo(2);
        acquire(resizer.semaphores.semaphore("once", 1));
    }
}
