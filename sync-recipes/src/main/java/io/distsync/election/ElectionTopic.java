package io.distsync.election;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapPage;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.Timers;
import io.distsync.internal.recipe.lease.EntryCommitter;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import io.distsync.internal.service.RecipeMap;
import io.distsync.internal.text.TopicName;
import io.distsync.lease.LossReason;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One candidate's access to the topic of its election. It sends one commit at a time, and withholds the known entries
 * until they include the result of the last commit.
 *
 * <p>A replica delivers each change. As a fallback, this class polls the head of the topic twice per lease, at a cost
 * that does not depend on the number of candidates. It reads all entries only if the replica has missed a change.
 */
final class ElectionTopic {

    /* Threads. The candidate's mailbox guards the succession and all mutable fields, and runs all callbacks. */

    private static final Logger log = LoggerFactory.getLogger(ElectionTopic.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final RecipeRuntime runtime;
    private final Mailbox mailbox;
    private final Timers timers;
    private final SyncMap<StoredCandidate> map;
    private final MapReplica<StoredCandidate> replica;
    private final LeasedEntry.Context<StoredCandidate> entries;
    private final EntryCommitter<StoredCandidate> committer;
    private final Duration lease;
    private final Runnable onChange;
    private final Runnable onServiceClosed;
    private final Succession succession = new Succession();
    private final String printableName;

    /** The version that the succession must reach before the candidate decides again. */
    private Version requiredHead = Version.ABSENT;

    private Version polledHead = Version.ABSENT;
    private List<Write<StoredCandidate>> writesInFlight = List.of();
    private Scheduler.@Nullable Cancellable backoffTimer;
    private long commitCount;
    private boolean awaitingSnapshot;

    /** A reload can show commits that the store then loses. The replica reports no reset if it has never received them. */
    private boolean includesLostChanges;

    private boolean rejectionLogged;
    private boolean stopped;

    /** @param onChange runs when the entries have changed or the next commit may be sent */
    ElectionTopic(
            RecipeRuntime runtime,
            Mailbox mailbox,
            SyncMap<StoredCandidate> map,
            Duration lease,
            Runnable onChange,
            Runnable onServiceClosed) {
        this.runtime = runtime;
        this.mailbox = mailbox;
        this.map = map;
        this.lease = lease;
        this.onChange = onChange;
        this.onServiceClosed = onServiceClosed;
        timers = new Timers(mailbox, runtime.scheduler());
        entries = new LeasedEntry.Context<>(map, runtime.keeper(), mailbox::post);
        committer = new EntryCommitter<>(entries);
        replica = RecipeMap.of(map).unfencedReplica();
        printableName = Text.printable(TopicName.given(map.topic().name()));
    }

    /** Returns the name of the topic in the store. */
    String name() {
        return map.topic().name();
    }

    void start() {
        try {
            var unused = replica.onChange(new ReplicaListener()); // Closing the map ends the subscription.
        } catch (ServiceClosedException e) {
            onServiceClosed.run();
            return;
        }
        schedulePoll();
    }

    /** Stops polling and ignores the replies that are still in flight. */
    void stop() {
        stopped = true;
        writesInFlight.forEach(write -> write.entry().release());
        timers.cancelAll();
    }

    /** Closes the replica. This waits for a running delivery, so it must not be called in the mailbox. */
    void close() {
        map.close();
    }

    // --- reading ----------------------------------------------------------------------------------------------------

    /** Returns the last known leader, or {@code null} if there is none. Any thread may call this method, which never waits. */
    @Nullable
    Leader leader() {
        return FirstLoad.of(replica).isLoaded()
                ? DefaultElectionView.leaderIn(replica).orElse(null)
                : null;
    }

    /** Returns the known entries, or {@code null} if they are older than the last commit. */
    @Nullable
    Succession succession() {
        return requiredHead.isNewerThan(succession.head()) ? null : succession;
    }

    private void schedulePoll() {
        timers.schedule(lease.dividedBy(2), this::poll);
    }

    /** Reloads the entries if the replica has not reached the head of the previous poll, or the history was rewound. */
    private void poll() {
        schedulePoll();
        if (isBusy()) {
            return;
        }
        Version known = succession.head();
        if (includesLostChanges || polledHead.isNewerThan(known)) {
            reload();
            return;
        }
        Version newest = requiredHead.isNewerThan(known) ? requiredHead : known;
        read(() -> map.readAsync(Selection.none()), page -> {
            polledHead = page.head();
            boolean rewound = !polledHead.equals(newest) && !polledHead.isNewerThan(newest);
            if (rewound) {
                reload();
            }
        });
    }

    /** Replaces the known entries with the stored entries, even if the stored entries are older. */
    private void reload() {
        read(() -> RecipeMap.of(map).readDecodable(), page -> {
            polledHead = page.head();
            requiredHead = polledHead;
            includesLostChanges = false;
            succession.replace(page.entries(), polledHead, runtime.time().nanos());
            onChange.run();
        });
    }

    /** Reads from the store, and drops the reply if a commit was sent in the meantime. */
    private void read(
            Supplier<CompletableFuture<MapPage<StoredCandidate>>> request, Consumer<MapPage<StoredCandidate>> onReply) {
        long commitsBefore = commitCount;
        try {
            var unused = request.get()
                    .whenComplete((page, failure) -> mailbox.post(() -> {
                        if (failure == null && commitsBefore == commitCount && !stopped) {
                            onReply.accept(page);
                        }
                    }));
        } catch (ServiceClosedException e) {
            log.debug("Election topic '{}': the service is closed", printableName, e);
        }
    }

    private final class ReplicaListener implements MapListener<StoredCandidate>, FirstLoad.NonBlockingListener {

        @Override
        public void onSnapshot(List<MapEntry<StoredCandidate>> snapshot, Version head) {
            mailbox.post(() -> {
                if (awaitingSnapshot || head.isNewerThan(succession.head())) {
                    awaitingSnapshot = false;
                    succession.replace(snapshot, head, runtime.time().nanos());
                    onChange.run();
                }
            });
        }

        @Override
        public void onChanges(List<MapChange<StoredCandidate>> changes) {
            mailbox.post(() -> {
                includesLostChanges |= succession.isRewoundBy(changes);
                succession.apply(changes, runtime.time().nanos());
                if (changes.stream().anyMatch(ElectionTopic::removesLeader)) {
                    endBackoff(); // An undecodable leader entry may have caused the back-off.
                }
                onChange.run();
            });
        }

        @Override
        public void onReset(Version from, Version to) {
            mailbox.post(() -> awaitingSnapshot = true);
        }
    }

    private static boolean removesLeader(MapChange<StoredCandidate> change) {
        return change.key().equals(Succession.LEADER) && !change.versioned().present();
    }

    // --- writing ----------------------------------------------------------------------------------------------------

    LeasedEntry<StoredCandidate> newEntry(String key, Consumer<LossReason> onLost) {
        return entries.entry(key, lease, onLost);
    }

    /** Returns whether a commit is in flight or a back-off is running. */
    boolean isBusy() {
        return committer.isInFlight() || backoffTimer != null;
    }

    /** Sends a commit once. After a failure and a back-off, the rule decides the next step. */
    void commit(Consumer<CommitBuilder<StoredCandidate>> prepare) {
        send(prepare, List.of(), () -> {});
    }

    /** Sends a commit that ends with the write of a leased entry; see {@link #commit(Consumer)}. */
    void commit(Consumer<CommitBuilder<StoredCandidate>> prepare, Write<StoredCandidate> write, Runnable onApplied) {
        send(prepare, List.of(write), onApplied);
    }

    private void send(
            Consumer<CommitBuilder<StoredCandidate>> prepare, List<Write<StoredCandidate>> writes, Runnable onApplied) {
        commitCount++;
        writesInFlight = writes;
        Version headAtSend = succession.head();
        committer.commit(prepare, writes, outcome -> onReply(outcome, headAtSend, onApplied), this::onFailure);
    }

    private void onReply(CommitOutcome<StoredCandidate> outcome, Version headAtSend, Runnable onApplied) {
        writesInFlight = List.of();
        rejectionLogged = false;
        requiredHead = outcome.head();
        if (stopped) {
            return;
        }
        if (outcome.isCommitted()) {
            onApplied.run();
        } else if (!requiredHead.isNewerThan(headAtSend)) {
            backOff(RETRY_DELAY); // The history was rewound, and the feed may not have reported that yet.
            return;
        }
        onChange.run();
    }

    private void onFailure(Throwable failure) {
        writesInFlight = List.of();
        if (failure instanceof ServiceClosedException) {
            log.debug("Election topic '{}': the service is closed", printableName, failure);
            onServiceClosed.run();
        } else if (isPermanent(failure)) {
            if (!rejectionLogged) {
                LogEvent.ELECTION_REFUSED
                        .on(log)
                        .setCause(failure)
                        .log("Election topic '{}': a write was rejected; retrying once per lease", printableName);
            }
            rejectionLogged = true;
            backOff(lease);
        } else {
            log.debug("Election topic '{}': a write failed", printableName, failure);
            backOff(RETRY_DELAY);
        }
    }

    private static boolean isPermanent(Throwable failure) {
        return failure instanceof RejectedException
                || failure instanceof IllegalArgumentException
                || failure instanceof UndecodableStateException;
    }

    private void backOff(Duration delay) {
        backoffTimer = timers.schedule(delay, this::endBackoff);
    }

    /** Ends the running back-off, if any. */
    void endBackoff() {
        if (backoffTimer != null) {
            backoffTimer.cancel();
            backoffTimer = null;
            onChange.run();
        }
    }
}
