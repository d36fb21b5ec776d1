package io.distsync.backend.support;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.time.VirtualTime;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FollowerConcurrencyTest {

    private static final int THREADS = 4;

    private final ScriptedTopic topic = new ScriptedTopic();
    private final VirtualTime time = new VirtualTime();
    private final ContractChecker checker = new ContractChecker();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    /** Records violations of the listener contract: overlapping calls, gaps, duplicates and calls after close. */
    private static class ContractChecker implements ChangeListener {

        private final AtomicInteger inside = new AtomicInteger();
        private final AtomicBoolean closed = new AtomicBoolean();
        private final List<String> violations = new ArrayList<>();
        private volatile Version position = Version.ABSENT;
        private volatile FeedState state = FeedState.RESYNCING;
        private volatile Runnable duringChanges = () -> {};

        private void call(Runnable body) {
            if (closed.get()) {
                recordViolation("call after close");
            }
            if (inside.incrementAndGet() != 1) {
                recordViolation("overlap");
            }
            body.run();
            inside.decrementAndGet();
        }

        private void recordViolation(String description) {
            synchronized (violations) {
                violations.add(description);
            }
        }

        @Override
        public void onSnapshot(Page page) {
            call(() -> position = page.head());
        }

        @Override
        public void onChanges(List<Change> changes) {
            call(() -> {
                for (Change change : changes) {
                    if (!HashChain.continues(position, change)) {
                        recordViolation(change.version() + " after " + position);
                    }
                    position = change.version();
                }
                duringChanges.run();
            });
        }

        @Override
        public void onReset(Version from, Version to) {
            call(() -> recordViolation("reset"));
        }

        @Override
        public void onState(FeedState now) {
            call(() -> state = now);
        }
    }

    private Follower follow() {
        Follower follower =
                new Follower("t", Version.ABSENT, Scope.entries(), checker, topic::read, topic::history, time);
        follower.connected();
        follower.start();
        return follower;
    }

    private void inAllThreads(Runnable body) throws Exception {
        CountDownLatch ready = new CountDownLatch(THREADS);
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            running.add(threads.submit(() -> {
                ready.countDown();
                ready.await();
                body.run();
                return null;
            }));
        }
        for (Future<?> each : running) {
            each.get(BOUND.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static void times(int count, Runnable body) {
        for (int i = 0; i < count; i++) {
            body.run();
        }
    }

    @AfterEach
    void contractWasKept() {
        threads.shutdownNow();
        assertThat(checker.violations).isEmpty();
    }

    @Test
    void commitsFedInOrderAreDeliveredBeforeTheFeedingCallReturns() throws Exception {
        Follower follower = follow();
        int readsOfTheStart = topic.readCount();
        AtomicInteger late = new AtomicInteger();

        inAllThreads(() -> times(5_000, () -> {
            synchronized (topic) {
                List<Change> commit = topic.commit("a", "b");
                follower.live(commit);
                if (!checker.position.equals(commit.get(1).version())) {
                    late.incrementAndGet();
                }
            }
        }));

        assertThat(late).hasValue(0);
        assertThat(topic.readCount()).isEqualTo(readsOfTheStart);
        assertThat(checker.state).isEqualTo(FeedState.CURRENT);
    }

    @Test
    void commitsFedByRacingThreadsAreDeliveredInOrderAndCompletely() throws Exception {
        Follower follower = follow();

        inAllThreads(() -> times(3_000, () -> follower.live(topic.commit("a"))));

        assertThat(checker.position).isEqualTo(topic.head());
        assertThat(topic.size()).isEqualTo(THREADS * 3_000);
        assertThat(checker.state).isEqualTo(FeedState.CURRENT);
    }

    @Test
    void eventsOfEveryKindFromRacingThreadsKeepTheOrder() throws Exception {
        Follower follower = follow();
        AtomicInteger turn = new AtomicInteger();

        inAllThreads(() -> times(3_000, () -> {
            List<Change> commit = topic.commit("a");
            switch (turn.incrementAndGet() % 8) {
                case 0 -> follower.disconnected();
                case 1 -> follower.connected();
                case 2 -> follower.head(topic.head());
                default -> follower.live(commit);
            }
        }));
        follower.connected();

        assertThat(checker.position).isEqualTo(topic.head());
        assertThat(checker.state).isEqualTo(FeedState.CURRENT);
    }

    @Test
    void noCallbackBeginsAfterCloseReturned() throws Exception {
        for (int round = 0; round < 300; round++) {
            checker.closed.set(false);
            checker.position = topic.head();
            Follower follower =
                    new Follower("t", topic.head(), Scope.log(), checker, topic::read, topic::history, time);
            follower.connected();
            follower.start();
            CountDownLatch feeding = new CountDownLatch(2);
            Future<?> feeder = threads.submit(() -> times(100, () -> {
                follower.live(topic.commit("a"));
                feeding.countDown();
            }));
            Future<?> other = threads.submit(() -> times(100, () -> {
                follower.head(topic.head());
                feeding.countDown();
            }));
            assertThat(feeding.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();

            follower.close();
            checker.closed.set(true);

            feeder.get(BOUND.toSeconds(), TimeUnit.SECONDS);
            other.get(BOUND.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void closeWaitsForTheRunningCallback() throws Exception {
        Follower follower = follow();
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        AtomicBoolean left = new AtomicBoolean();
        checker.duringChanges = () -> {
            entered.countDown();
            awaitUnchecked(release);
            left.set(true);
        };
        Future<?> feeder = threads.submit(() -> follower.live(topic.commit("a")));
        assertThat(entered.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();

        AtomicReference<@Nullable Thread> closer = new AtomicReference<>();
        Future<Boolean> closed = threads.submit(() -> {
            closer.set(Thread.currentThread());
            follower.close();
            return left.get();
        });
        eventually().until(() -> {
            Thread thread = closer.get();
            return thread != null && thread.getState() == Thread.State.WAITING;
        });
        assertThat(closed).isNotDone();
        release.countDown();

        assertThat(closed.get(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
        feeder.get(BOUND.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void commitsThatOverflowTheMailboxAreReadFromTheLog() throws Exception {
        MemoryBudget budget = new MemoryBudget();
        budget.setLimit(1 << 20);
        Follower follower = new Follower("t", topic::read, topic::history, time, budget, Limits.MAX_PAGE);
        var unused = follower.subscribe(Version.ABSENT, Scope.entries(), checker);
        follower.connected();
        follower.start();
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        checker.duringChanges = () -> {
            entered.countDown();
            awaitUnchecked(release);
        };
        Future<?> blocked = threads.submit(() -> follower.live(topic.commit("a")));
        assertThat(entered.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
        int reads = topic.readCount();

        times(20_000, () -> follower.live(topic.commit("a")));
        assertThat(checker.position.revision()).isEqualTo(1);
        release.countDown();
        blocked.get(BOUND.toSeconds(), TimeUnit.SECONDS);

        assertThat(checker.position).isEqualTo(topic.head());
        assertThat(topic.readCount()).isGreaterThan(reads);
        assertThat(budget.used()).isZero();
        assertThat(checker.state).isEqualTo(FeedState.CURRENT);
    }

    private static void awaitUnchecked(CountDownLatch latch) {
        try {
            assertThat(latch.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
