package io.distsync.lock;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.lease.Release;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests shared commits and local hand-offs by pausing the commits of one node. */
@Timeout(60)
class LockCommitsTest extends InterceptedLocks<LockCommitsTest.PausableStore> {

    private static final LockOptions OPTIONS = LockOptions.defaults();

    LockCommitsTest() {
        super(PausableStore::new);
    }

    @Override
    @AfterEach
    void close() {
        interceptor.resume();
        super.close();
    }

    private CompletableFuture<Optional<LockGrant>> request() {
        return locks.tryLockAsync("x", WITHIN_LEASE, OPTIONS);
    }

    private static LockGrant granted(CompletableFuture<Optional<LockGrant>> pending) {
        return pending.orTimeout(WITHIN_LEASE.toSeconds(), TimeUnit.SECONDS)
                .join()
                .orElseThrow();
    }

    @Test
    @DisplayName("L2: requests that arrive during a commit share the next commit and keep their order")
    void requestsDuringACommitShareTheNextCommitInOrder() {
        interceptor.pause();
        List<CompletableFuture<Optional<LockGrant>>> pending = new ArrayList<>();
        for (int i = 0; i < 11; i++) {
            pending.add(request());
        }
        eventually().until(() -> interceptor.sent().size() == 1);
        interceptor.resume();
        // An earlier release would share the second commit.
        eventually().until(() -> interceptor.sent().size() == 2);

        LockGrant before = granted(pending.get(0));
        for (CompletableFuture<Optional<LockGrant>> next : pending.subList(1, 11)) {
            before.close();
            LockGrant grant = granted(next);
            assertThat(grant.token()).isGreaterThan(before.token());
            before = grant;
        }
        before.close();
        assertThat(interceptor.sent().get(0)).as("joins in the first commit").isEqualTo(1);
        assertThat(interceptor.sent().get(1)).as("joins in the second commit").isEqualTo(10);
        assertThat(queue()).isEmpty();
    }

    @Test
    @DisplayName("L17: a local hand-off needs no reply from the store")
    void localHandOffNeedsNoReply() {
        LockGrant first = granted(request());
        CompletableFuture<Optional<LockGrant>> second = request();
        CompletableFuture<Optional<LockGrant>> third = request();
        eventually().until(() -> queue().size() == 3);
        CompletableFuture<Optional<LockGrant>> elsewhere = otherLocks.tryLockAsync("x", WITHIN_LEASE, OPTIONS);
        eventually().until(() -> queue().size() == 4);
        interceptor.pause();

        assertThat(first.release()).isEqualTo(Release.RELEASED);
        LockGrant grant = granted(second);
        assertThat(grant.token()).isGreaterThan(first.token());
        assertThat(third).isNotDone();
        assertThat(grant.release()).isEqualTo(Release.RELEASED);
        LockGrant last = granted(third);
        assertThat(elsewhere).as("the later request of the other node").isNotDone();

        interceptor.resume();
        eventually().until(() -> queue().size() == 2);
        assertThat(last.isValid()).isTrue();
        assertThat(elsewhere).isNotDone();
        last.close();
        LockGrant there = granted(elsewhere);
        assertThat(there.token()).isGreaterThan(last.token());
        there.close();
    }

    @Test
    @DisplayName("L17: a request that joins behind a released local entry acquires before the delete")
    void requestBehindAReleasedEntryAcquiresBeforeTheDelete() {
        LockGrant first = granted(request());
        interceptor.pause();
        CompletableFuture<Optional<LockGrant>> second = request();
        eventually().until(() -> interceptor.sent().size() == 2);
        CompletableFuture<Release> released = first.releaseAsync();

        interceptor.forwardOne();

        LockGrant grant = granted(second);
        assertThat(released).as("release with a pending delete").isNotDone();
        assertThat(queue()).hasSize(2);
        interceptor.resume();
        assertThat(released).succeedsWithin(WITHIN_LEASE).isEqualTo(Release.RELEASED);
        assertThat(grant.isValid()).isTrue();
        grant.close();
    }

    @Test
    @DisplayName("L18: a join that is cancelled before it is sent never reaches the store")
    void cancelledJoinIsNotSent() {
        interceptor.pause();
        CompletableFuture<Optional<LockGrant>> first = request();
        eventually().until(() -> interceptor.sent().size() == 1);
        CompletableFuture<Optional<LockGrant>> cancelled = request();
        assertThat(cancelled.cancel(true)).isTrue();

        interceptor.resume();
        LockGrant grant = granted(first);
        assertThat(queue()).hasSize(1);
        grant.close();
        assertThat(interceptor.sent()).as("one join and one delete").containsExactly(1, 1);
    }

    @Test
    @DisplayName("L18: a missing entry does not prevent the other deletes of its batch")
    void missingEntryDoesNotPreventOtherDeletes() {
        LockOptions shared = OPTIONS.shared();
        List<LockGrant> held = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            held.add(locks.tryLock("x", WITHIN_LEASE, shared).orElseThrow());
        }
        interceptor.pause();
        CompletableFuture<Optional<LockGrant>> behind = request();
        eventually().until(() -> interceptor.sent().size() == 4);
        List<CompletableFuture<Release>> released =
                held.stream().map(LockGrant::releaseAsync).toList();
        otherService.map(QUEUE).remove(queue().get(1));
        interceptor.resume();

        assertThat(released.get(0)).succeedsWithin(WITHIN_LEASE).isEqualTo(Release.RELEASED);
        assertThat(released.get(1)).succeedsWithin(WITHIN_LEASE).isEqualTo(Release.ALREADY_LOST);
        assertThat(released.get(2)).succeedsWithin(WITHIN_LEASE).isEqualTo(Release.RELEASED);
        granted(behind).close();
        assertThat(queue()).isEmpty();
    }

    @Test
    @DisplayName("L18: a failed commit fails each of its requests, and the next commit is still sent")
    void failedCommitFailsOnlyItsOwnRequests() {
        interceptor.pause();
        CompletableFuture<Optional<LockGrant>> first = request();
        eventually().until(() -> interceptor.sent().size() == 1);
        List<CompletableFuture<Optional<LockGrant>>> together = List.of(request(), request(), request());
        interceptor.forwardOne();
        CompletableFuture<Release> released = granted(first).releaseAsync();
        eventually().until(() -> interceptor.sent().size() == 2);
        interceptor.fail(new RejectedException("rejected by the test"));

        together.forEach(pending -> assertThat(pending)
                .failsWithin(WITHIN_LEASE)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(RejectedException.class));
        assertThat(released).succeedsWithin(WITHIN_LEASE).isEqualTo(Release.RELEASED);
        granted(request()).close();
        eventually().atMost(WITHIN_LEASE).until(() -> queue().isEmpty());
    }

    @Test
    @DisplayName("L18: a release succeeds although a join in the same batch is rejected")
    void releaseSurvivesARejectedJoinInItsBatch() {
        LockGrant first = granted(request());
        interceptor.pause();
        CompletableFuture<Optional<LockGrant>> second = request();
        eventually().until(() -> interceptor.sent().size() == 2);
        CompletableFuture<Release> released = first.releaseAsync();
        CompletableFuture<Optional<LockGrant>> rejected = request();
        interceptor.forwardOne();
        eventually().until(() -> interceptor.sent().size() == 3);
        assertThat(interceptor.sent().get(2)).as("the delete and the join").isEqualTo(2);
        interceptor.fail(new RejectedException("rejected by the test"));

        assertThat(rejected).failsWithin(WITHIN_LEASE);
        assertThat(released).succeedsWithin(WITHIN_LEASE).isEqualTo(Release.RELEASED);
        granted(second).close();
        eventually().atMost(WITHIN_LEASE).until(() -> queue().isEmpty());
    }

    /** Delays commits until the test forwards or fails them. */
    static final class PausableStore extends ForwardingSyncBackend {

        private final List<Integer> sent = new ArrayList<>();
        private final List<Runnable> held = new ArrayList<>();
        private final List<CompletableFuture<CommitResult>> pending = new ArrayList<>();
        private boolean paused;

        PausableStore(SyncBackend store) {
            super(store);
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            synchronized (this) {
                sent.add(commit.mutations().size());
                if (paused) {
                    CompletableFuture<CommitResult> result = new CompletableFuture<>();
                    pending.add(result);
                    held.add(() -> super.commit(commit).whenComplete((done, failure) -> {
                        if (failure == null) {
                            result.complete(done);
                        } else {
                            result.completeExceptionally(failure);
                        }
                    }));
                    return result;
                }
            }
            return super.commit(commit);
        }

        /** Returns the number of mutations in each commit. */
        synchronized List<Integer> sent() {
            return List.copyOf(sent);
        }

        synchronized void pause() {
            paused = true;
        }

        void forwardOne() {
            Runnable next;
            synchronized (this) {
                pending.remove(0);
                next = held.remove(0);
            }
            next.run();
        }

        void resume() {
            while (true) {
                synchronized (this) {
                    if (held.isEmpty()) {
                        paused = false;
                        return;
                    }
                }
                forwardOne();
            }
        }

        /** Fails the delayed commits and forwards all later commits. */
        void fail(RuntimeException cause) {
            List<CompletableFuture<CommitResult>> failing;
            synchronized (this) {
                failing = List.copyOf(pending);
                pending.clear();
                held.clear();
                paused = false;
            }
            failing.forEach(result -> result.completeExceptionally(cause));
        }
    }
}
