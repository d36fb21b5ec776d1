package io.distsync.lock;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.CommitOutcome;
import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.SyncMap;
import io.distsync.Together;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.internal.recipe.queue.QueueEntry;
import io.distsync.lease.FencingToken;
import io.distsync.lease.HoldStatus;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.testsupport.prerequisite.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies the guarantees of {@link SyncLocks} on every backend. The class is long because it lists independent cases
 * for all lock rules, so that a backend runs them with a single subclass.
 */
@Tag("locks")
public abstract class LockConformance extends RecipeConformance {

    /** Shorter than the default lease, so that an expiring lease cannot end a wait. */
    private static final Duration WITHIN_LEASE = Duration.ofSeconds(20);

    private static final Duration LEASE = Duration.ofSeconds(6);

    private static final Duration SHORT = Duration.ofMillis(500);

    /** Leaves a busy machine enough time to reply. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private static final class Node extends RecipeNodes.Node {

        private final SyncLocks locks;

        Node(RecipeNodes nodes) {
            this(nodes, CALL_TIMEOUT);
        }

        /** @param timeout the timeout of the service */
        Node(RecipeNodes nodes, Duration timeout) {
            super(nodes, settings -> settings.timeout(timeout));
            locks = SyncLocks.builder(service())
                    .owner(name())
                    .prefix("lock:" + nodes.unique(""))
                    .time(time())
                    .build();
        }

        SyncLocks locks() {
            return locks;
        }

        @Override
        protected void closeRecipe() {
            locks.close();
        }
    }

    private final List<LockGrant> taken = new CopyOnWriteArrayList<>();

    /** Closing {@link SyncLocks} does not release open grants. */
    @AfterEach
    void release() {
        taken.forEach(LockGrant::close);
    }

    private LockGrant held(Optional<LockGrant> grant) {
        assertThat(grant).as("the grant").isPresent();
        taken.add(grant.get());
        assertThat(grant.get().isValid()).isTrue();
        return grant.get();
    }

    private LockGrant acquire(Node node, String name) {
        return held(node.locks().tryLock(name, WITHIN_LEASE, options()));
    }

    /** Acquires within half a lease, which proves that the previous holder released and did not expire. */
    private LockGrant acquireBeforeExpiry(Node node, String name) {
        return held(node.locks().tryLock(name, LEASE.dividedBy(2), options()));
    }

    private static CompletableFuture<Optional<LockGrant>> request(Node node, String name) {
        return node.locks().tryLockAsync(name, WITHIN_LEASE, options());
    }

    private LockGrant granted(CompletableFuture<Optional<LockGrant>> pending) {
        assertThat(pending).succeedsWithin(BOUND);
        return held(pending.join());
    }

    /** Returns a list that records the loss notifications of the grant. */
    private static List<LossReason> losses(LockGrant grant) {
        List<LossReason> reasons = new CopyOnWriteArrayList<>();
        grant.onLost(reasons::add);
        return reasons;
    }

    private static Optional<LockGrant> tryNow(Node node, String name) {
        return node.locks().tryLock(name, Duration.ZERO, options());
    }

    private static LockOptions options() {
        return LockOptions.defaults().withLease(LEASE);
    }

    // --- acquiring and releasing ------------------------------------------------------------------------------------

    @Test
    @DisplayName("L1: threads of two nodes never hold the lock at the same time")
    void exclusion() {
        Node[] both = {new Node(nodes), new Node(nodes)};
        int[] unguarded = {0};
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        Together.run(8, thread -> {
            for (int n = 0; n < 25; n++) {
                both[thread % 2].locks().withLock("counted", WITHIN_LEASE, options(), grant -> {
                    overlaps.addAndGet(inside.getAndIncrement());
                    unguarded[0]++;
                    inside.decrementAndGet();
                    return null;
                });
            }
        });
        assertThat(overlaps).hasValue(0);
        assertThat(unguarded[0]).isEqualTo(200);
    }

    @Test
    @DisplayName("L1: a held lock is not granted again on any node")
    void heldIsNotGranted() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        try (LockGrant grant = acquire(a, "x")) {
            assertThat(tryNow(a, "x")).isEmpty();
            assertThat(tryNow(b, "x")).isEmpty();
            assertThat(b.locks().tryLock("x", SHORT, options())).isEmpty();
            assertThat(acquireBeforeExpiry(b, "y").name()).isEqualTo("y");
            assertThat(grant.isValid()).isTrue();
        }
        assertThat(acquire(b, "x").release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L2: requests are granted in arrival order across nodes")
    void firstComeFirstServed() {
        Node[] both = {new Node(nodes), new Node(nodes)};
        LockGrant first = acquire(both[0], "x");
        List<Integer> order = Collections.synchronizedList(new ArrayList<>());
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            int number = i;
            all.add(both[i / 2 % 2]
                    .locks()
                    .tryLockAsync("x", WITHIN_LEASE, options())
                    .thenAccept(grant -> {
                        order.add(number);
                        var unused = grant.orElseThrow().releaseAsync();
                    }));
            int waiting = i + 2;
            eventually().until(() -> queueLength(both[0], "x") == waiting);
        }
        first.close();
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .orTimeout(WITHIN_LEASE.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertThat(order).isEqualTo(IntStream.range(0, 12).boxed().toList());
        eventually().atMost(WITHIN_LEASE).until(() -> queueLength(both[0], "x") == 0);
    }

    @Test
    @DisplayName("L3: the token grows with each grant, across release, expiry and deletion")
    void tokenGrows() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        List<FencingToken> tokens = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            try (LockGrant grant = acquire(i % 2 == 0 ? a : b, "x")) {
                tokens.add(grant.token());
            }
        }
        LockGrant forgotten = acquire(a, "x");
        tokens.add(forgotten.token());
        clear(b, "x");
        tokens.add(acquire(b, "x").token());
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(tokens.stream().map(FencingToken::toString)).isSorted();
        assertThat(tokens.stream().map(token -> FencingToken.parse(token.toString())))
                .isEqualTo(tokens);
    }

    @Test
    @DisplayName("L4: a second release returns the first result and does not affect the next holder")
    void releaseTwice() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockGrant first = acquire(a, "x");
        assertThat(first.release()).isEqualTo(Release.RELEASED);
        assertThat(first.isValid()).isFalse();
        assertThat(first.remaining()).isZero();
        LockGrant second = acquire(b, "x");
        assertThat(first.release()).isEqualTo(Release.RELEASED);
        first.close();
        assertThat(second.isValid()).isTrue();
        assertThat(tryNow(a, "x")).isEmpty();
    }

    @Test
    @DisplayName("L4: a release reports that the store has lost the entry")
    void releaseReportsALostEntry() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockGrant gone = acquire(a, "x");
        clear(b, "x");
        LockGrant other = acquire(b, "x");
        assertThat(gone.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(other.isValid()).isTrue();
        assertThat(other.release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L5: reentered grants share a token, and the last release frees the lock")
    void reentry() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockGrant outer = acquire(a, "x");
        LockGrant inner = outer.reenter();
        assertThat(inner.token()).isEqualTo(outer.token());
        assertThat(inner.release()).isEqualTo(Release.RELEASED);
        assertThat(inner.isValid()).isFalse();
        assertThatThrownBy(inner::reenter)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'x'");
        assertThat(outer.isValid()).isTrue();
        assertThat(tryNow(b, "x")).isEmpty();
        assertThat(outer.release()).isEqualTo(Release.RELEASED);
        assertThat(acquire(b, "x").release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L6: a timeout that races with a grant either returns the grant or leaves the lock free")
    void timeoutRacesWithGrant() {
        Node[] both = {new Node(nodes), new Node(nodes)};
        AtomicInteger granted = new AtomicInteger();
        Together.run(8, thread -> {
            for (int n = 0; n < 40; n++) {
                Duration wait = Duration.ofNanos(ThreadLocalRandom.current().nextLong(3_000_000));
                both[thread % 2].locks().tryLock("raced", wait, options()).ifPresent(grant -> {
                    granted.incrementAndGet();
                    assertThat(grant.release()).isEqualTo(Release.RELEASED);
                });
            }
        });
        assertThat(granted).hasPositiveValue();
        eventually().atMost(WITHIN_LEASE).until(() -> queueLength(both[0], "raced") == 0);
        assertThat(acquire(both[1], "raced").release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L7: an interrupt ends the wait, keeps the flag set and removes the entry")
    void interrupt() throws Exception {
        Node a = new Node(nodes);
        try (LockGrant grant = acquire(a, "x")) {
            AtomicReference<Throwable> failure = new AtomicReference<>();
            AtomicReference<Boolean> flag = new AtomicReference<>();
            Thread waiting = new Thread(() -> {
                try {
                    a.locks().tryLock("x", WITHIN_LEASE, options());
                } catch (RuntimeException e) {
                    failure.set(e);
                }
                flag.set(Thread.currentThread().isInterrupted());
            });
            waiting.start();
            eventually().until(() -> queueLength(a, "x") == 2);
            waiting.interrupt();
            waiting.join(BOUND.toMillis());
            assertThat(failure.get())
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("interrupted")
                    .hasMessageContaining("'x'");
            assertThat(flag.get()).isTrue();
            eventually().atMost(WITHIN_LEASE).until(() -> queueLength(a, "x") == 1);
            assertThat(grant.isValid()).isTrue();
        }
    }

    @Test
    @DisplayName("L7: a cancelled request does not acquire the lock")
    void cancel() {
        Node a = new Node(nodes);
        LockGrant grant = acquire(a, "x");
        CompletableFuture<Optional<LockGrant>> waiting = request(a, "x");
        eventually().until(() -> queueLength(a, "x") == 2);
        assertThat(waiting.cancel(false)).isTrue();
        eventually().atMost(WITHIN_LEASE).until(() -> queueLength(a, "x") == 1);
        assertThat(grant.release()).isEqualTo(Release.RELEASED);
        assertThat(acquire(a, "x").release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L8: a waiter whose predecessor leaves waits for the next earlier entry")
    void predecessorLeaves() {
        Node[] both = {new Node(nodes), new Node(nodes)};
        for (Node last : both) {
            LockGrant grant = acquire(both[0], "x");
            CompletableFuture<Optional<LockGrant>> between = request(both[0], "x");
            eventually().until(() -> queueLength(both[0], "x") == 2);
            CompletableFuture<Optional<LockGrant>> waiting = request(last, "x");
            eventually().until(() -> queueLength(both[0], "x") == 3);
            between.cancel(false);
            eventually().atMost(WITHIN_LEASE).until(() -> queueLength(both[0], "x") == 2);
            assertThat(waiting).isNotDone();
            grant.close();
            assertThat(granted(waiting).release()).isEqualTo(Release.RELEASED);
        }
    }

    // --- leases -----------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("L9: a holder that pauses beyond its lease has an invalid grant, and the store rejects its token")
    @Needs(STORE_TIME)
    void pausedHolder() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Topic<String> guarded = Topic.of("guarded:" + nodes.unique("g"), String.class);
        SyncMap<String> writtenByA = a.service().map(guarded);
        SyncMap<String> writtenByB = b.service().map(guarded);
        LockGrant old = acquire(a, "x");
        List<LossReason> lost = losses(old);
        assertThat(write(writtenByA, old, "a")).isTrue();

        a.wakeAfter(LEASE);
        nodes.advance(LEASE);
        LockGrant now = acquire(b, "x");
        assertThat(write(writtenByB, now, "b")).isTrue();

        assertThat(old.isValid()).isFalse();
        assertThat(old.remaining()).isZero();
        assertThat(write(writtenByA, old, "late"))
                .as("a write with the old token")
                .isFalse();
        assertThat(old.release()).isEqualTo(Release.ALREADY_LOST);
        eventually().untilAsserted(() -> assertThat(lost).containsExactly(LossReason.EXPIRED));
        List<LossReason> later = losses(old);
        eventually().untilAsserted(() -> assertThat(later).containsExactly(LossReason.EXPIRED));
        assertThat(now.isValid()).isTrue();
        assertThat(writtenByB.get("")).get().extracting("value").isEqualTo("b");
        assertThat(lost).hasSize(1);
    }

    private static boolean write(SyncMap<String> map, LockGrant grant, String text) {
        CommitOutcome<String> outcome = map.commit(
                commit -> commit.fence(grant.name(), grant.token().version()).put("", text));
        return outcome.isCommitted();
    }

    @Test
    @DisplayName("L10: the leases of holders and waiters are renewed")
    @Needs(STORE_TIME)
    void renewal() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockOptions shortLease = LockOptions.defaults().withLease(Duration.ofMillis(1_500));
        LockGrant grant = held(a.locks().tryLock("x", WITHIN_LEASE, shortLease));
        CompletableFuture<Optional<LockGrant>> waiting = b.locks().tryLockAsync("x", WITHIN_LEASE, shortLease);
        eventually().until(() -> queueLength(a, "x") == 2);
        String waiterKey = lastKey(a, "x");
        for (int i = 0; i < 4; i++) {
            awaitRenewal(grant::remaining);
            awaitRenewal(grant::remaining); // the waiter renews between two renewals of the holder
            nodes.advance(Duration.ofMillis(400));
        }
        awaitRenewal(grant::remaining);
        assertThat(lastKey(a, "x")).as("the key of the waiter's entry").isEqualTo(waiterKey);
        assertThat(grant.isValid()).isTrue();
        assertThat(waiting).isNotDone();
        grant.close();
        assertThat(granted(waiting).release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L10: a released lock is not renewed")
    void noRenewalAfterRelease() {
        Node a = new Node(nodes);
        LockGrant grant = held(a.locks().tryLock("x", WITHIN_LEASE, options()));
        grant.close();
        assertThat(queueLength(a, "x")).isZero();
        List<LossReason> lost = losses(grant);
        a.wakeAfter(LEASE.multipliedBy(2));
        try (LockGrant other = acquire(a, "x")) {
            assertThat(other.isValid()).isTrue();
        }
        assertThat(lost).isEmpty();
    }

    @Test
    @DisplayName("L11: a lock survives a short outage")
    @Needs(CONNECTION)
    void shortOutage() {
        Node a = new Node(nodes);
        LockGrant grant =
                held(a.locks().tryLock("x", WITHIN_LEASE, LockOptions.defaults().withLease(Duration.ofSeconds(6))));
        List<LossReason> lost = losses(grant);
        a.cut();
        eventually().until(() -> grant.remaining().toMillis() < 3_750); // the first renewal is overdue
        a.heal();
        eventually().until(() -> grant.remaining().toMillis() > 4_000);
        assertThat(grant.isValid()).isTrue();
        assertThat(lost).isEmpty();
    }

    @Test
    @DisplayName("L11: an outage longer than the lease loses the lock permanently, with one notification")
    @Needs(CONNECTION)
    void longOutage() {
        Node a = new Node(nodes);
        LockGrant grant =
                held(a.locks().tryLock("x", WITHIN_LEASE, LockOptions.defaults().withLease(Duration.ofMillis(500))));
        List<LossReason> lost = losses(grant);
        a.cut();
        eventually().untilAsserted(() -> assertThat(lost).containsExactly(LossReason.EXPIRED));
        assertThat(grant.isValid()).isFalse();
        a.heal();
        Node b = new Node(nodes);
        LockGrant other = acquire(b, "x");
        assertThat(other.token()).isGreaterThan(grant.token());
        assertThat(grant.isValid()).isFalse();
        assertThat(grant.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(other.isValid()).isTrue();
        assertThat(lost).hasSize(1);
    }

    @Test
    @DisplayName("L11: the holder is notified once when the store loses its entry")
    void lostByTheStore() {
        Node a = new Node(nodes);
        LockGrant grant =
                held(a.locks().tryLock("x", WITHIN_LEASE, LockOptions.defaults().withLease(Duration.ofSeconds(3))));
        List<LossReason> lost = losses(grant);
        clear(a, "x");
        eventually().atMost(WITHIN_LEASE).untilAsserted(() -> assertThat(lost).containsExactly(LossReason.GONE));
        assertThat(grant.isValid()).isFalse();
        assertThat(queueLength(a, "x")).isZero();
    }

    @Test
    @DisplayName("L11: a waiter whose entry is lost joins the queue again")
    void waiterRejoinsAfterLosingItsEntry() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockOptions shortLease = LockOptions.defaults().withLease(Duration.ofMillis(300));
        LockGrant grant = acquire(a, "x");
        CompletableFuture<Optional<LockGrant>> waiting = b.locks().tryLockAsync("x", WITHIN_LEASE, shortLease);
        eventually().until(() -> queueLength(a, "x") == 2);
        stored(a, "x").remove(lastKey(a, "x"));
        eventually().until(() -> queueLength(a, "x") == 2);
        grant.close();
        assertThat(granted(waiting).release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L12: a holder loses the lock after the maximum hold")
    void maximumHold() {
        Node a = new Node(nodes);
        LockGrant grant = held(a.locks().tryLock("x", WITHIN_LEASE, options().withMaximumHold(Duration.ofSeconds(1))));
        List<LossReason> lost = losses(grant);
        eventually()
                .atMost(WITHIN_LEASE)
                .untilAsserted(() -> assertThat(lost).containsExactly(LossReason.MAXIMUM_HOLD));
        assertThat(grant.isValid()).isFalse();
        assertThat(grant.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(acquire(a, "x").release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L13: closing ends all waits, and a grant in use stays valid and renewed until it is released")
    void closing() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockGrant grant = acquire(a, "x");
        LockGrant other = acquire(b, "y");
        CompletableFuture<Optional<LockGrant>> waiting = request(a, "y");
        eventually().until(() -> queueLength(b, "y") == 2);
        a.locks().close();
        assertThat(waiting)
                .failsWithin(WITHIN_LEASE)
                .withThrowableThat()
                .withCauseInstanceOf(SyncException.class) // the reply to the join may still be in flight
                .withMessageContaining("closed");
        assertThat(queueLength(b, "y")).isEqualTo(1);
        assertThat(other.isValid()).isTrue();
        assertThatThrownBy(() -> a.locks().tryLock("z", Duration.ZERO))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("closed");
        awaitRenewal(grant::remaining);
        assertThat(grant.isValid()).isTrue();
        assertThat(tryNow(b, "x")).isEmpty();
        assertThat(grant.release()).isEqualTo(Release.RELEASED);
        assertThat(acquireBeforeExpiry(b, "x").release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L13: a grant that is still in use when its service is closed expires, and its holder is notified")
    void closingTheService() {
        Node a = new Node(nodes);
        LockGrant grant =
                held(a.locks().tryLock("x", WITHIN_LEASE, LockOptions.defaults().withLease(Duration.ofSeconds(1))));
        List<LossReason> lost = losses(grant);
        a.locks().close();
        a.service().close();
        eventually().untilAsserted(() -> assertThat(lost).containsExactly(LossReason.EXPIRED));
        assertThat(grant.isValid()).isFalse();
        assertThat(grant.release()).isEqualTo(Release.ALREADY_LOST);
    }

    @Test
    @DisplayName("L14: with a slow store and a zero wait, exactly one of three nodes acquires a free lock")
    void slowStore() {
        List<Node> all = List.of(new Node(nodes), new Node(nodes), new Node(nodes));
        all.forEach(node -> node.delayAnswers(Duration.ofMillis(200)));
        List<CompletableFuture<Optional<LockGrant>>> pending = all.stream()
                .map(node -> node.locks().tryLockAsync("nightly", Duration.ZERO, options()))
                .toList();
        pending.forEach(result -> assertThat(result).succeedsWithin(BOUND));
        assertThat(pending.stream().flatMap(result -> result.join().stream()))
                .singleElement()
                .satisfies(grant -> assertThat(grant.release()).isEqualTo(Release.RELEASED));
        eventually().atMost(WITHIN_LEASE).until(() -> queueLength(all.get(0), "nightly") == 0);
    }

    @Test
    @DisplayName("L14: during an outage, a call fails within the service timeout or the wait, whichever is longer")
    @Needs(CONNECTION)
    void outageFailsTheCallInTime() {
        Node a = new Node(nodes, Duration.ofSeconds(1));
        acquire(a, "before").close();
        a.cut();
        for (Duration wait : List.of(Duration.ZERO, Duration.ofSeconds(2))) {
            assertThat(a.locks().tryLockAsync("x", wait, options()))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(SyncException.class);
        }
        a.heal();
        Node b = new Node(nodes);
        eventually().atMost(WITHIN_LEASE).until(() -> queueLength(b, "x") == 0);
    }

    @Test
    @DisplayName("L15: invalid arguments are rejected before any I/O")
    void badArguments() {
        Node a = new Node(nodes);
        assertThatThrownBy(() -> a.locks().tryLock("", Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> a.locks().tryLock("x", Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("-1 ms");
        for (Duration lease : List.of(Duration.ZERO, Duration.ofMillis(99), Duration.ofDays(366))) {
            assertThatThrownBy(() -> LockOptions.defaults().withLease(lease))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(Text.of(lease));
        }
        assertThatThrownBy(() -> LockOptions.defaults().withMaximumHold(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> SyncLocks.builder(a.service()).owner("x".repeat(1_001)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1001")
                .hasMessageContaining("1000");
        assertThatThrownBy(() -> FencingToken.parse("1-2")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("L15: a busy lock and a failing action throw different exceptions")
    void scoped() {
        Node a = new Node(nodes);
        IllegalStateException thrown = new IllegalStateException("by the action");
        assertThatThrownBy(() -> a.locks().withLock("x", WITHIN_LEASE, grant -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        try (LockGrant grant = acquire(a, "x")) {
            assertThat(grant.name()).isEqualTo("x");
            assertThatThrownBy(() -> a.locks().withLock("x", SHORT, other -> "never"))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("'x'");
        }
    }

    @Test
    @DisplayName("L15: the message says when a caller waited for its own lock")
    void nested() {
        Node a = new Node(nodes);
        assertThatThrownBy(() -> a.locks()
                        .withLock("x", WITHIN_LEASE, outer -> a.locks().withLock("x", SHORT, inner -> "never")))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("lock 'x' was held by the calling thread itself")
                .hasMessageContaining("500 ms");
        CompletableFuture<String> other =
                CompletableFuture.supplyAsync(() -> a.locks().withLock("x", WITHIN_LEASE, outer -> {
                    assertThat(a.locks().withLock("y", WITHIN_LEASE, LockGrant::name))
                            .isEqualTo("y");
                    return outer.name();
                }));
        assertThat(other).succeedsWithin(BOUND).isEqualTo("x");
    }

    @Test
    @DisplayName("L15: a checked exception of an action propagates unchanged, and the lock is released")
    void checkedExceptions() throws Exception {
        Node a = new Node(nodes);
        IOException thrown = new IOException("by the action");
        assertThatThrownBy(() -> a.locks().runWithLock("x", WITHIN_LEASE, grant -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        assertThatThrownBy(() -> a.locks().callWithLock("x", WITHIN_LEASE, grant -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        List<String> called = new ArrayList<>();
        a.locks().runWithLock("x", WITHIN_LEASE, options(), grant -> called.add(grant.name()));
        assertThat(called).containsExactly("x");
        assertThat(a.locks().callWithLock("x", WITHIN_LEASE, options(), LockGrant::name))
                .isEqualTo("x");
    }

    // --- minimum hold -----------------------------------------------------------------------------------------------

    @Test
    @DisplayName("L20: a minimum hold lasts for its period, also for a node whose clock is ahead")
    @Needs(STORE_TIME)
    void minimumHold() {
        Node a = new Node(nodes);
        Node ahead = new Node(nodes);
        ahead.wakeAfter(Duration.ofSeconds(25));
        MinimumHoldMarkers markers = new MinimumHoldMarkers(ahead.service(), ahead.time());
        String lock = nodes.unique("x");
        assertThat(new MinimumHoldMarkers(a.service(), a.time()).begin(lock, Duration.ofMinutes(5)))
                .isTrue();

        nodes.advance(Duration.ofMinutes(4));
        ahead.wakeAfter(Duration.ofMinutes(4).plusSeconds(36));
        assertThat(markers.begin(lock, Duration.ZERO)).isFalse();
        assertThat(markers.begin(lock, WITHIN_LEASE)).isFalse();

        nodes.advance(Duration.ofMinutes(1));
        assertThat(markers.begin(lock, Duration.ZERO)).isTrue();
        assertThat(markers.begin(lock, WITHIN_LEASE)).isTrue();
        assertThat(markers.begin(lock, WITHIN_LEASE)).isFalse();
    }

    // --- names ------------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("L19: any text is a name, and two names never share a lock")
    void names() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        List<LockGrant> all = NAMES.stream().map(name -> acquire(a, name)).toList();
        assertThat(all).extracting(LockGrant::name).isEqualTo(NAMES);
        assertThat(a.locks().status()).extracting(HoldStatus::name).containsExactlyInAnyOrderElementsOf(NAMES);
        assertThat(NAMES).allSatisfy(name -> assertThat(tryNow(b, name)).isEmpty());
        all.forEach(LockGrant::close);
        assertThat(NAMES).allSatisfy(name -> acquireBeforeExpiry(b, name).close());
    }

    // --- shared locks -----------------------------------------------------------------------------------------------

    @Test
    @DisplayName("L16: shared holders coexist with each other but not with an exclusive holder")
    void sharedAndExclusive() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockOptions shared = options().shared();
        List<LockGrant> readers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            readers.add(held((i % 2 == 0 ? a : b).locks().tryLock("x", WITHIN_LEASE, shared)));
        }
        assertThat(tryNow(b, "x")).isEmpty();
        assertThat(readers).allMatch(LockGrant::isValid);
        assertThat(readers.stream().map(LockGrant::token)).isSorted().doesNotHaveDuplicates();
        readers.forEach(LockGrant::close);
        try (LockGrant writer = acquireBeforeExpiry(b, "x")) {
            assertThat(a.locks().tryLock("x", SHORT, shared)).isEmpty();
            assertThat(writer.isValid()).isTrue();
        }
        assertThat(held(a.locks().tryLock("x", WITHIN_LEASE, shared)).release()).isEqualTo(Release.RELEASED);
    }

    @Test
    @DisplayName("L16: shared requests wait behind an exclusive waiter and then acquire together")
    void sharedBehindExclusive() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockOptions shared = options().shared();
        List<LockGrant> readers = new ArrayList<>();
        for (int i = 0; i < 40; i++) { // more than one page of shared entries
            readers.add(held(a.locks().tryLock("x", WITHIN_LEASE, shared)));
        }
        CompletableFuture<Optional<LockGrant>> writer = request(b, "x");
        eventually().until(() -> queueLength(a, "x") == 41);
        List<CompletableFuture<Optional<LockGrant>>> behind = new ArrayList<>();
        for (Node node : List.of(a, b, a, b)) {
            behind.add(node.locks().tryLockAsync("x", WITHIN_LEASE, shared));
            int waiting = 41 + behind.size();
            eventually().until(() -> queueLength(a, "x") == waiting);
        }
        Collections.shuffle(readers, new Random(5));
        LockGrant last = readers.remove(0);
        readers.forEach(LockGrant::close);
        eventually().atMost(WITHIN_LEASE).until(() -> queueLength(a, "x") == 6);
        assertThat(writer).isNotDone();
        assertThat(behind).noneMatch(CompletableFuture::isDone);
        last.close();
        LockGrant written = granted(writer);
        assertThat(behind).noneMatch(CompletableFuture::isDone);
        assertThat(written.release()).isEqualTo(Release.RELEASED);
        behind.forEach(reader -> assertThat(reader).succeedsWithin(BOUND));
        behind.forEach(
                reader -> assertThat(reader.join().orElseThrow().isValid()).isTrue());
        behind.forEach(reader -> reader.join().orElseThrow().close());
        eventually().atMost(WITHIN_LEASE).until(() -> queueLength(a, "x") == 0);
    }

    // --- the store --------------------------------------------------------------------------------------------------

    private SyncMap<Contender> stored(Node by, String lock) {
        return by.service()
                .map(Topic.of("lock:" + nodes.unique(lock), Contender.class).withIdleExpiry(SyncLocks.IDLE));
    }

    private String lastKey(Node by, String lock) {
        return stored(by, lock)
                .read(Selection.last(QueueEntry.KEY_PREFIX, 1))
                .entries()
                .get(0)
                .key();
    }

    private int queueLength(Node by, String lock) {
        return stored(by, lock)
                .read(Selection.first(QueueEntry.KEY_PREFIX, 1_000))
                .entries()
                .size();
    }

    private void clear(Node by, String lock) {
        SyncMap<Contender> stored = stored(by, lock);
        stored.read(Selection.first(QueueEntry.KEY_PREFIX, 1_000))
                .entries()
                .forEach(entry -> stored.remove(entry.key()));
    }
}
