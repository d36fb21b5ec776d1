package io.distsync.election;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Mutation;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.ServiceClosedException;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests candidacies that are closed while they start. */
@Timeout(60)
class EarlyCloseTest {

    private static final CandidateOptions OPTIONS = CandidateOptions.defaults();

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final HoldingBackend held = new HoldingBackend(store);
    private final SyncService service = SyncService.using(nothingLeftBehind.watch(held));
    private final VirtualTime timers = new VirtualTime();
    private final SyncElections elections =
            SyncElections.builder(service).scheduler(timers).build();
    private final RecordingListener events = new RecordingListener();

    @AfterEach
    void close() {
        elections.close();
        service.close();
        store.close();
    }

    private static boolean joins(Commit commit) {
        return puts(commit, Succession.QUEUE_PREFIX);
    }

    private static boolean leads(Commit commit) {
        return puts(commit, Succession.LEADER);
    }

    private static boolean puts(Commit commit, String prefix) {
        return commit.mutations().stream()
                .anyMatch(mutation ->
                        mutation instanceof Mutation.Put put && put.key().startsWith(prefix));
    }

    private SyncMap<StoredCandidate> stored() {
        return service.map(Topic.of("election:x", StoredCandidate.class).withIdleExpiry(Duration.ofHours(1)));
    }

    private void assertThatNothingIsLeft() {
        assertThat(stored().read(Selection.first("", 10)).entries()).isEmpty();
        assertThat(events.terms()).isEmpty();
        assertThat(elections.status()).isEmpty();
        assertThatNoTimerIsLeft();
    }

    private void assertThatNoTimerIsLeft() {
        assertThat(timers.pendingTasks())
                .as("pending timers, including the timer of the lease keeper")
                .isLessThanOrEqualTo(1);
    }

    @Test
    void closeDuringJoinLeavesNothing() {
        held.hold(EarlyCloseTest::joins);
        closeWhileHeld(elections.join("x", OPTIONS, events));
        assertThatNothingIsLeft();
    }

    @Test
    void closeDuringCampaignLeavesNothingAndStartsNoTerm() {
        held.hold(EarlyCloseTest::leads);
        closeWhileHeld(elections.join("x", OPTIONS, events));
        assertThatNothingIsLeft();
    }

    /** Closes the candidacy before the reply arrives, and checks that closing waits for the reply. */
    private void closeWhileHeld(Candidacy candidacy) {
        eventually().until(held::isHolding);
        CompletableFuture<Void> gone = ((Candidate) candidacy).leave();
        assertThat(gone).isNotDone();
        held.release();
        assertThat(gone).succeedsWithin(BOUND);
        candidacy.close();
    }

    @Test
    void closedLeaderLeavesNoTimer() {
        Candidacy candidacy = elections.join("x", OPTIONS.withHealth(() -> true, Duration.ofHours(1)), events);
        events.term(1);
        assertThat(timers.pendingTasks()).isGreaterThan(1);
        candidacy.close();
        assertThat(events.reasons()).containsExactly(RevocationReason.CLOSED);
        assertThatNoTimerIsLeft();
    }

    @Test
    void joinDuringCloseIsRejectedAndLeavesNothing() {
        held.beforeFollowing(elections::close);
        assertThatThrownBy(() -> elections.join("x", OPTIONS, events)).isInstanceOf(ServiceClosedException.class);
        assertThatNothingIsLeft();
    }

    @Test
    void closedCandidateDoesNotStart() {
        CompletableFuture<Void> busy = new CompletableFuture<>();
        ExecutorService oneThread = Executors.newSingleThreadExecutor();
        oneThread.execute(busy::join); // Delays the cleanup until after start().
        try (SyncElections slow = SyncElections.builder(service)
                .scheduler(timers)
                .callbackPool(oneThread)
                .build()) {
            Candidate candidate = new Candidate(slow, "x", OPTIONS, events, stored());
            CompletableFuture<Void> gone = candidate.leave();
            candidate.start();
            assertThat(timers.pendingTasks()).as("timers").isZero();
            busy.complete(null);
            assertThat(gone).succeedsWithin(BOUND);
            assertThatNothingIsLeft();
        }
    }

    /** Holds matching commits back until the test releases them. */
    private static final class HoldingBackend extends ForwardingSyncBackend {

        private final CompletableFuture<Void> released = new CompletableFuture<>();
        private volatile Predicate<Commit> holding = commit -> false;
        private volatile boolean held;
        private volatile @Nullable Runnable beforeFollowing;

        HoldingBackend(SyncBackend backend) {
            super(backend);
        }

        void hold(Predicate<Commit> which) {
            holding = which;
        }

        boolean isHolding() {
            return held;
        }

        void release() {
            holding = commit -> false;
            released.complete(null);
        }

        /** Runs the action once, before the next subscription. */
        void beforeFollowing(Runnable what) {
            beforeFollowing = what;
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            if (!holding.test(commit)) {
                return super.commit(commit);
            }
            held = true;
            return released.thenCompose(unused -> super.commit(commit));
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            Runnable before = beforeFollowing;
            if (before != null) {
                beforeFollowing = null;
                before.run();
            }
            return super.follow(topic, after, scope, listener);
        }
    }
}
