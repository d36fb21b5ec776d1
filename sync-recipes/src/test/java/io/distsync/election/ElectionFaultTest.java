package io.distsync.election;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests elections with lost replies, missed changes and rejected writes, and counts their commits. */
@Timeout(60)
@SlowTest
class ElectionFaultTest {

    private static final CandidateOptions OPTIONS = CandidateOptions.defaults().withLease(Duration.ofSeconds(1));

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final UnreliableBackend unreliable = new UnreliableBackend(store);
    private final SyncService service =
            SyncService.builder(unreliable).timeout(Duration.ofSeconds(1)).build();
    private final SyncService others = SyncService.using(store);
    private final SyncService foreignService = SyncService.using(store);
    private final SyncElections elections = SyncElections.using(service);
    private final SyncElections otherElections = SyncElections.using(others);

    @AfterEach
    void close() {
        elections.close();
        otherElections.close();
        service.close();
        others.close();
        foreignService.close();
        store.close();
    }

    private static boolean leads(Commit commit) {
        return commit.mutations().stream()
                .anyMatch(mutation ->
                        mutation instanceof Mutation.Put put && put.key().equals(Succession.LEADER));
    }

    @Test
    @DisplayName("E15: after a lost reply to a campaign, the candidate deletes the leader entry and is elected again")
    void lostReplyToCampaign() {
        unreliable.loseReplyTo(ElectionFaultTest::leads);
        RecordingListener events = new RecordingListener();
        Candidacy candidacy = elections.join("x", OPTIONS, events);
        LeaderTerm term = events.term(1);
        assertThat(candidacy.isLeader()).isTrue();
        assertThat(term.token().revision())
                .as("revisions for join, campaign, vacate with join, and campaign")
                .isEqualTo(7);
    }

    @Test
    @DisplayName("E15: a candidate joins again after a lost reply")
    void lostReplyToJoin() {
        unreliable.loseReplyTo(commit -> true);
        RecordingListener events = new RecordingListener();
        Candidacy candidacy = elections.join("x", OPTIONS, events);
        assertThat(events.term(1).isValid()).isTrue();
        candidacy.close();
        assertThat(events.reasons()).containsExactly(RevocationReason.CLOSED);
    }

    @Test
    @DisplayName("E15: an election continues although the feed delivers no changes")
    void missedChanges() {
        RecordingListener first = new RecordingListener();
        Candidacy leader = otherElections.join("x", OPTIONS, first);
        first.term(1);
        RecordingListener second = new RecordingListener();
        Candidacy waiting = elections.join("x", OPTIONS, second);
        try (ElectionView view = elections.observe("x")) {
            eventually().until(() -> view.leader().isPresent());
            unreliable.silence();
            leader.close();
            second.term(1);
            assertThat(waiting.isLeader()).isTrue();
        }
    }

    @Test
    @DisplayName("E15: an election continues though changes were missed and an entry cannot be decoded")
    void missedChangesAndUndecodableEntry() {
        foreign("candidate/broken");
        RecordingListener first = new RecordingListener();
        Candidacy leader = otherElections.join("x", OPTIONS, first);
        first.term(1);
        RecordingListener second = new RecordingListener();
        Candidacy waiting = elections.join("x", OPTIONS, second);
        try (ElectionView view = elections.observe("x")) {
            eventually().until(() -> view.leader().isPresent());
            unreliable.silence();
            leader.close();
            second.term(1);
            assertThat(waiting.isLeader()).isTrue();
        }
    }

    @Test
    @DisplayName("E15: a candidate waits for a leader with an undecodable entry and then succeeds it")
    void undecodableLeader() {
        SyncMap<String> foreign = foreign(Succession.LEADER);
        VirtualTime timers = new VirtualTime();
        try (SyncElections waiting =
                SyncElections.builder(service).scheduler(timers).build()) {
            RecordingListener events = new RecordingListener();
            waiting.join("x", OPTIONS.withLease(Duration.ofMinutes(1)), events);
            eventually().until(() -> unreliable.commits() == 2 && timers.pendingTasks() == 3);
            timers.advance(Duration.ofSeconds(10));
            assertThat(unreliable.commits()).as("one join and one campaign").isEqualTo(2);
            foreign.remove(Succession.LEADER);
            events.term(1);
        }
    }

    /** Writes an entry that cannot be decoded as a {@link StoredCandidate}. */
    private SyncMap<String> foreign(String key) {
        SyncMap<String> map = foreignService.map(Topic.of("election:x", String.class));
        map.put(key, "no candidate");
        return map;
    }

    @Test
    @DisplayName("E13: only the old and the new leader write during a change of leader")
    void onlyOneWrites() {
        List<Candidacy> all = new ArrayList<>();
        List<RecordingListener> events = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            int before = unreliable.commits();
            events.add(new RecordingListener());
            all.add(elections.join("x", CandidateOptions.defaults(), events.get(i)));
            int expected = before + (i == 0 ? 2 : 1);
            eventually().until(() -> unreliable.commits() == expected);
        }
        events.get(0).term(1);
        int before = unreliable.commits();
        for (int i = 0; i < 4; i++) {
            all.get(i).close();
            events.get(i + 1).term(1);
            assertThat(unreliable.commits() - before)
                    .as("two commits for each change of leader")
                    .isEqualTo(2 * (i + 1));
        }
    }

    @Test
    @DisplayName("E15: after a rewind, a candidate backs off until the feed resets and is then elected again")
    void rewound() {
        VirtualTime time = new VirtualTime(); // A frozen clock gives both stores the same epoch.
        try (LocalSyncBackend first = LocalSyncBackend.builder().time(time).build();
                LocalSyncBackend second = LocalSyncBackend.builder().time(time).build();
                SyncService early = SyncService.using(second)) {
            early.map(Topic.of("election:x", String.class)).put("before", "the candidate");
            RewindingBackend rewound = new RewindingBackend(first, second);
            try (SyncService onBoth = SyncService.using(rewound);
                    SyncElections electionsOnBoth = SyncElections.using(onBoth)) {
                RecordingListener events = new RecordingListener();
                Candidacy candidacy = electionsOnBoth.join("x", OPTIONS, events);
                Version lost = events.term(1).token().version();
                rewound.rewind();
                candidacy.resign();
                eventually().until(() -> rewound.commits.size() > 3);
                assertThat(rewound.commits.get(3) - rewound.commits.get(0))
                        .as("nanoseconds for three more attempts")
                        .isGreaterThanOrEqualTo(Duration.ofMillis(250).toNanos());
                rewound.resetSubscriptions(lost);
                LeaderTerm term = events.term(2);
                assertThat(candidacy.isLeader()).isTrue();
                assertThat(term.token().version().epoch()).isEqualTo(lost.epoch());
                assertThat(rewound.commits).hasSizeLessThan(20);
            }
        }
    }

    @Test
    @DisplayName("E15: an idle election recovers from a rewind")
    void rewoundWhileIdle() {
        VirtualTime time = new VirtualTime(); // A frozen clock gives both stores the same epoch.
        try (LocalSyncBackend first = LocalSyncBackend.builder().time(time).build();
                LocalSyncBackend second = LocalSyncBackend.builder().time(time).build()) {
            RewindingBackend rewound = new RewindingBackend(first, second);
            try (SyncService onBoth = SyncService.using(rewound);
                    SyncElections electionsOnBoth = SyncElections.using(onBoth)) {
                RecordingListener events = new RecordingListener();
                electionsOnBoth.join("x", OPTIONS, events);
                Version lost = events.term(1).token().version();
                rewound.rewind();
                rewound.resetSubscriptions(lost);
                assertThat(events.reason(1)).isEqualTo(RevocationReason.GONE);
                events.term(2);
            }
        }
    }

    @Test
    @DisplayName("E15: a rejected write is retried after one lease")
    void rejected() {
        unreliable.reject(true);
        int before = unreliable.commits();
        long begin = System.nanoTime();
        RecordingListener events = new RecordingListener();
        Candidacy candidacy = elections.join("x", OPTIONS, events);
        eventually().until(() -> unreliable.commits() == before + 2);
        assertThat(System.nanoTime() - begin)
                .isGreaterThanOrEqualTo(OPTIONS.lease().toNanos());
        unreliable.reject(false);
        events.term(1);
        assertThat(candidacy.isLeader()).isTrue();
    }

    @Test
    void closeDoesNotWaitForTheRetryOfARejectedWrite() {
        unreliable.reject(true);
        Candidacy candidacy = elections.join("x", OPTIONS.withLease(Duration.ofMinutes(1)), new RecordingListener());
        eventually().until(() -> unreliable.commits() == 1);
        long begin = System.nanoTime();
        candidacy.close();
        assertThat(System.nanoTime() - begin)
                .as("nanoseconds to close; the timeout is five seconds")
                .isLessThan(Duration.ofSeconds(4).toNanos());
    }

    /** Simulates a rewind by switching to a second store with the same epoch and a shorter history. */
    private static final class RewindingBackend extends ForwardingSyncBackend {

        private final SyncBackend later;
        private final List<Runnable> resubscriptions = new CopyOnWriteArrayList<>();
        private final List<Long> commits = new CopyOnWriteArrayList<>();
        private volatile boolean rewound;
        private volatile Version lost = Version.ABSENT;

        RewindingBackend(SyncBackend backend, SyncBackend later) {
            super(backend);
            this.later = later;
        }

        void rewind() {
            rewound = true;
        }

        /** Moves the subscriptions to the second store, which resets them. */
        void resetSubscriptions(Version last) {
            lost = last;
            resubscriptions.forEach(Runnable::run);
        }

        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            return rewound ? later.read(topic, selection) : super.read(topic, selection);
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            if (!rewound) {
                return super.commit(commit);
            }
            commits.add(System.nanoTime());
            return later.commit(commit);
        }

        @Override
        public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
            return rewound ? later.keepAlive(leases) : super.keepAlive(leases);
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            resubscriptions.add(() -> later.follow(topic, lost, scope, listener));
            return super.follow(topic, after, scope, listener);
        }
    }
}
