package io.distsync.election;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests candidates in a process that cannot create callback threads. */
@Timeout(60)
@SlowTest
class ThreadExhaustionTest {

    private static final CandidateOptions OPTIONS = CandidateOptions.defaults().withLease(Duration.ofSeconds(1));

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(nothingLeftBehind.watch(store));
    private final SyncService others = SyncService.using(nothingLeftBehind.watch(store));
    private final Threads threads = new Threads();
    private final SyncElections elections =
            SyncElections.builder(service).callbackPool(threads).build();
    private final SyncElections otherElections = SyncElections.using(others);
    private final RecordingListener events = new RecordingListener();
    private final RecordingListener otherEvents = new RecordingListener();

    @AfterEach
    void close() {
        threads.exhausted = false;
        elections.close();
        otherElections.close();
        service.close();
        others.close();
        store.close();
    }

    @Test
    void anotherCandidateWinsIfElectedCannotRun() {
        threads.exhausted = true;
        Candidacy candidacy = elections.join("x", OPTIONS.withPriority(1), events);
        eventually().until(() -> threads.rejected.get() >= 2); // elected and revoked
        Candidacy other = otherElections.join("x", OPTIONS, otherEvents);
        otherEvents.term(1);
        assertThat(candidacy.isLeader()).isFalse();
        assertThat(events.terms()).isEmpty();
        other.close();
    }

    @Test
    void candidateIsElectedOnceThreadsAreAvailable() {
        threads.exhausted = true;
        Candidacy candidacy = elections.join("x", OPTIONS, events);
        eventually().until(() -> threads.rejected.get() >= 2);
        threads.exhausted = false;
        assertThat(events.term(1).isValid()).isTrue();
        assertThat(candidacy.isLeader()).isTrue();
        assertThat(events.reasons()).isEmpty();
    }

    @Test
    void revokedThatCannotBeCalledCountsAsReturned() {
        CandidateOptions longLease = OPTIONS.withLease(Duration.ofMinutes(10)); // rules out an expiry
        Candidacy candidacy = elections.join("x", longLease, events);
        LeaderTerm term = events.term(1);
        Candidacy other = otherElections.join("x", OPTIONS, otherEvents);
        threads.exhausted = true;
        candidacy.resign();
        assertThat(otherEvents.term(1).token()).isGreaterThan(term.token());
        assertThat(term.isValid()).isFalse();
        assertThat(events.reasons()).isEmpty();
        assertThat(other.isLeader()).isTrue();
    }

    @Test
    void termEndsEvenIfItsLossCallbackCannotRun() {
        Candidacy candidacy = elections.join("x", OPTIONS, events);
        List<RevocationReason> lost = new CopyOnWriteArrayList<>();
        events.term(1).onLost(lost::add);
        threads.exhausted = true;
        candidacy.resign();
        eventually().until(() -> threads.rejected.get() >= 2); // onLost and revoked
        threads.exhausted = false;
        eventually().until(candidacy::isLeader);
        assertThat(lost).isEmpty();
    }

    @Test
    void healthCheckThatCannotRunCountsAsUnhealthy() {
        Duration often = Duration.ofMillis(100);
        Candidacy candidacy = elections.join("x", OPTIONS.withHealth(() -> true, often), events);
        events.term(1);
        threads.exhausted = true;
        eventually().until(() -> !candidacy.isLeader());
        threads.exhausted = false;
        eventually().until(candidacy::isLeader);
    }

    @Test
    void closedCandidateIsRemovedOnceThreadsAreAvailable() {
        Candidacy candidacy = elections.join("x", OPTIONS, events);
        events.term(1);
        threads.exhausted = true;
        CompletableFuture<Void> closing = CompletableFuture.runAsync(candidacy::close);
        eventually().until(() -> threads.rejected.get() >= 2); // revoked and the cleanup
        assertThat(elections.status()).hasSize(1);
        threads.exhausted = false;
        eventually().until(() -> elections.status().isEmpty());
        assertThat(closing).succeedsWithin(BOUND);
    }

    /** A pool that can fail as if the operating system had no threads left. */
    private static final class Threads extends ThreadPoolExecutor {

        private final AtomicInteger rejected = new AtomicInteger();
        private volatile boolean exhausted;

        Threads() {
            super(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "distsync-elections-callback");
                thread.setDaemon(true);
                return thread;
            });
        }

        @Override
        public void execute(Runnable task) {
            if (exhausted) {
                rejected.incrementAndGet();
                throw new OutOfMemoryError("simulated thread limit");
            }
            super.execute(task);
        }
    }
}
