package io.distsync.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests late, repeated and lost replies, and callbacks that block. */
@Timeout(60)
@SlowTest
class LockRepliesTest extends InterceptedLocks<LockRepliesTest.LosingReplies> {

    LockRepliesTest() {
        super(LosingReplies::new);
    }

    @Test
    void replyToARetriedJoinDoesNotGrantABusyLock() {
        LockGrant held = otherLocks.tryLock("x", WITHIN_LEASE).orElseThrow();
        AtomicReference<CompletableFuture<Optional<LockGrant>>> behind = new AtomicReference<>();
        interceptor.afterTheNextJoin(() -> {
            behind.set(otherLocks.tryLockAsync("x", WITHIN_LEASE, LockOptions.defaults()));
            eventually().until(() -> queue().size() == 3);
        });

        CompletableFuture<Optional<LockGrant>> middle = locks.tryLockAsync("x", WITHIN_LEASE, LockOptions.defaults());

        eventually().until(() -> interceptor.reads() > 0);
        eventually().atMost(WITHIN_LEASE).until(() -> queue().size() == 3);
        assertThat(middle).isNotDone();
        assertThat(held.isValid()).isTrue();
        held.close();
        assertThat(middle).succeedsWithin(WITHIN_LEASE);
        assertThat(behind.get()).isNotDone();
        middle.join().orElseThrow().close();
        assertThat(behind.get()).succeedsWithin(WITHIN_LEASE);
        Objects.requireNonNull(behind.get()).join().orElseThrow().close();
    }

    @Test
    void foreignEntryWithTheSameKeyIsNotDeleted() {
        LockGrant old = locks.tryLock("x", WITHIN_LEASE, LockOptions.defaults().withLease(Duration.ofSeconds(1)))
                .orElseThrow();
        List<LossReason> lost = new CopyOnWriteArrayList<>();
        old.onLost(lost::add);
        SyncMap<Contender> stored = otherService.map(QUEUE);
        String key = queue().get(0);

        stored.put(key, new Contender("from another epoch", 1, false)); // a new epoch reuses keys

        eventually().atMost(WITHIN_LEASE).untilAsserted(() -> assertThat(lost).containsExactly(LossReason.GONE));
        assertThat(old.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(otherLocks.tryLock("x", Duration.ZERO))
                .as("the foreign entry still holds the lock")
                .isEmpty();
        assertThat(stored.get(key)).isPresent();
        stored.remove(key);
    }

    @Test
    void staleHolderDoesNotHandOffForAForeignEntryWithTheSameKey() {
        LockGrant stale = locks.tryLock("x", WITHIN_LEASE).orElseThrow();
        SyncMap<Contender> stored = otherService.map(QUEUE);
        String key = queue().get(0);
        stored.put(key, new Contender("from another epoch", 1, false));
        CompletableFuture<Optional<LockGrant>> waiting = locks.tryLockAsync("x", WITHIN_LEASE);
        eventually().until(() -> queue().size() == 2);

        assertThat(stale.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(waiting).isNotDone();

        stored.remove(key);
        assertThat(waiting).succeedsWithin(WITHIN_LEASE);
        waiting.join().orElseThrow().close();
    }

    @Test
    void blockingCallbacksDelayNeitherReleasesNorRenewals() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        try {
            LockOptions shortLease = LockOptions.defaults().withLease(Duration.ofSeconds(1));
            LockGrant held = locks.tryLock("x", WITHIN_LEASE, shortLease).orElseThrow();
            CountDownLatch blocking = new CountDownLatch(2);
            for (Duration wait : List.of(Duration.ofMillis(10), WITHIN_LEASE)) {
                var unused = locks.tryLockAsync("x", wait, shortLease).thenAccept(grant -> {
                    blocking.countDown();
                    try {
                        boolean ended = end.await(BOUND.toSeconds(), TimeUnit.SECONDS);
                        grant.filter(some -> ended).ifPresent(LockGrant::close);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
            }
            LockGrant other = locks.tryLock("y", WITHIN_LEASE, shortLease).orElseThrow();
            eventually()
                    .atMost(WITHIN_LEASE)
                    .until(() -> queue().size() == 2); // the first waiter has timed out, and its callback blocks

            assertThat(held.release())
                    .as("release while the successor's callback blocks")
                    .isEqualTo(Release.RELEASED);
            assertThat(blocking.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
            AtomicLong before = new AtomicLong(Long.MAX_VALUE);
            eventually().until(() -> {
                long now = other.remaining().toNanos();
                return now > before.getAndSet(now); // only a renewal increases the remaining time
            });
            assertThat(other.isValid()).isTrue();
            other.close();
        } finally {
            end.countDown();
        }
        eventually().atMost(WITHIN_LEASE).until(() -> queue().size() == 0);
    }

    @Test
    void futureThatIsCompletedByATimeoutLeavesTheQueue() {
        try (LockGrant held = locks.tryLock("x", WITHIN_LEASE).orElseThrow()) {
            CompletableFuture<Optional<LockGrant>> waiting = locks.tryLockAsync(
                            "x", WITHIN_LEASE, LockOptions.defaults())
                    .orTimeout(50, TimeUnit.MILLISECONDS);
            assertThat(waiting).failsWithin(WITHIN_LEASE);
            eventually().atMost(WITHIN_LEASE).until(() -> queue().size() == 1);
            assertThat(held.isValid()).isTrue();
        }
    }

    /** Applies the next join, runs an action and then drops the reply. */
    static final class LosingReplies extends ForwardingSyncBackend {

        private final AtomicReference<Runnable> next = new AtomicReference<>();
        private volatile int reads;

        LosingReplies(SyncBackend backend) {
            super(backend);
        }

        void afterTheNextJoin(Runnable meanwhile) {
            next.set(meanwhile);
        }

        int reads() {
            return reads;
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            CompletionStage<CommitResult> result = super.commit(commit);
            boolean joins = commit.mutations().stream().anyMatch(Mutation.PutSequential.class::isInstance);
            Runnable meanwhile = joins ? next.getAndSet(null) : null;
            if (meanwhile == null) {
                return result;
            }
            return result.thenCompose(committed -> {
                meanwhile.run();
                return CompletableFuture.failedFuture(new OutcomeUnknownException("the reply was lost"));
            });
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // the test only checks for a positive count
        public CompletionStage<io.distsync.backend.Page> read(String topic, Selection selection) {
            reads++;
            return super.read(topic, selection);
        }
    }
}
