package io.distsync.election;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.CommitOutcome.Committed;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapPage;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.backend.Lease;
import io.distsync.backend.Selection;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.lease.KeptLease;
import io.distsync.lease.LossReason;
import io.distsync.log.LogEvent;
import io.distsync.log.Text;
import io.distsync.version.TopicName;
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
 * The entries of an election, as a candidate knows and writes them. There is one write at a time, and no decision on entries that
 * are older than the last write.
 *
 * <p>The replica brings each change. As a fallback, the candidate reads the head of the topic twice in a lease, which costs the
 * same however many candidates wait. It reads the entries only if the replica has missed something.
 */
final class ElectionTopic {

    /*
     * Threads. Only tasks of the mailbox use the succession and the fields that are not final; answers, changes and alarms go
     * through it.
     */

    private static final Logger log = LoggerFactory.getLogger(ElectionTopic.class);

    private static final Duration RETRY = Duration.ofMillis(100);

    /** What is done with the answer to a write that was committed, in the mailbox. */
    interface Written {

        /**
         * It was committed.
         *
         * @param sent the monotonic time before the write was sent
         */
        void answered(Committed<Member> outcome, long sent);
    }

    private final SyncElections elections;
    private final Mailbox mailbox;
    private final SyncMap<Member> map;
    private final MapReplica<Member> replica;
    private final Duration lease;
    private final Runnable changed;
    private final Runnable serviceClosed;
    private final Succession succession = new Succession();

    /** For the log. */
    private final String name;

    /** No decision is made before the changes up to this one are known. */
    private Version floor = Version.ABSENT;

    /** The head of the topic when it was last read. */
    private Version stored = Version.ABSENT;

    /** Whether the replica has skipped changes, and will bring a snapshot. */
    private boolean skipped;

    private boolean writing;
    private boolean pausing;
    private boolean refused;
    private long writes;
    private boolean ended;

    /**
     * @param lease of the entries that are kept
     * @param changed called in the mailbox when something has changed, or a write was answered
     * @param serviceClosed called in the mailbox when there is no use in going on
     */
    ElectionTopic(
            SyncElections elections,
            Mailbox mailbox,
            SyncMap<Member> map,
            Duration lease,
            Runnable changed,
            Runnable serviceClosed) {
        this.elections = elections;
        this.mailbox = mailbox;
        this.map = map;
        this.lease = lease;
        this.changed = changed;
        this.serviceClosed = serviceClosed;
        replica = map.replica();
        name = Text.printable(TopicName.given(map.topic().name()));
    }

    void start() {
        try {
            var unused = replica.onChange(new Changes()); // ends with the map
        } catch (ServiceClosedException e) {
            serviceClosed.run();
            return;
        }
        mailbox.postLater(lease.dividedBy(2), this::check);
    }

    /** Nothing is told any more; what is still answered counts for nothing. */
    void end() {
        ended = true;
    }

    /** Ends the replica. Waits for what it is telling, so it is not called in the mailbox. */
    void close() {
        map.close();
    }

    // --- what is known ----------------------------------------------------------------------------------------------

    /** Who leads as last known, for any thread; {@code null} if nobody does. */
    @Nullable
    Leader leader() {
        return replica.get(Succession.LEADER).map(Leader::of).orElse(null);
    }

    /** {@code null} if nothing is known that is new enough. */
    @Nullable
    Succession succession() {
        return floor.isNewerThan(succession.head()) ? null : succession;
    }

    /** Finds out whether the replica has missed a change: one that the store had half a lease ago. */
    private void check() {
        if (ended) {
            return;
        }
        mailbox.postLater(lease.dividedBy(2), this::check);
        if (writing) {
            return;
        }
        Version known = succession.head();
        if (stored.isNewerThan(known)) {
            readEntries();
            return;
        }
        Version newest = floor.isNewerThan(known) ? floor : known;
        read(() -> map.readAsync(Selection.none()), page -> {
            stored = page.head();
            if (!stored.equals(newest) && !stored.isNewerThan(newest)) {
                readEntries(); // history was rewound
            }
        });
    }

    /** Takes the entries of the store, even if they are older than the known ones. */
    private void readEntries() {
        read(() -> map.readAllAsync(""), page -> {
            stored = page.head();
            floor = stored;
            succession.replace(page.entries(), stored, elections.now());
            changed.run();
        });
    }

    /** Reads from the store, and drops the answer if a write has begun meanwhile. */
    private void read(Supplier<CompletableFuture<MapPage<Member>>> question, Consumer<MapPage<Member>> use) {
        long before = writes;
        try {
            var unused = question.get()
                    .whenComplete((page, failure) -> mailbox.post(() -> {
                        if (failure == null && before == writes && !ended) {
                            use.accept(page);
                        }
                    }));
        } catch (ServiceClosedException e) {
            log.debug("election topic '{}': the service is closed", name, e);
        }
    }

    /** Brings the changes into the mailbox. */
    private final class Changes implements MapListener<Member> {

        @Override
        public void onSnapshot(List<MapEntry<Member>> entries, Version head) {
            mailbox.post(() -> {
                if (skipped || head.isNewerThan(succession.head())) { // or it repeats what is known
                    skipped = false;
                    succession.replace(entries, head, elections.now());
                    changed.run();
                }
            });
        }

        @Override
        public void onChanges(List<MapChange<Member>> changes) {
            mailbox.post(() -> {
                succession.apply(changes, elections.now());
                if (changes.stream().anyMatch(ElectionTopic::endsTerm)) {
                    goOn(); // a leader whose entry cannot be decoded may have been the reason for a pause
                }
                changed.run();
            });
        }

        @Override
        public void onReset(Version from, Version to) {
            mailbox.post(() -> skipped = true);
        }
    }

    private static boolean endsTerm(MapChange<Member> change) {
        return change.key().equals(Succession.LEADER) && !change.versioned().present();
    }

    // --- what is written --------------------------------------------------------------------------------------------

    /** Whether a write is under way, or is to be tried again in a moment. */
    boolean isWriting() {
        return writing;
    }

    /**
     * Commits. If that fails, or meets a history that was rewound, there is a pause, and then it is for the rule to say what to do.
     */
    void write(Consumer<CommitBuilder<Member>> commit, Written written) {
        writing = true;
        writes++;
        Version known = succession.head();
        long sent = elections.now();
        try {
            var unused = map.commitAsync(commit)
                    .whenComplete((outcome, failure) -> mailbox.post(() -> {
                        if (failure == null) {
                            answered(outcome, known, written, sent);
                        } else {
                            failed(failure);
                        }
                    }));
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** @param known the last change that was known when the commit was sent */
    private void answered(CommitOutcome<Member> outcome, Version known, Written written, long sent) {
        refused = false;
        floor = outcome.head();
        if (!outcome.isCommitted() && !floor.isNewerThan(known)) {
            goOnAfter(RETRY); // history was rewound, and the feed may not have told so yet
            return;
        }
        writing = false;
        if (ended) {
            return;
        }
        if (outcome instanceof Committed<Member> committed) {
            written.answered(committed, sent);
        }
        changed.run();
    }

    private void failed(Throwable failure) {
        if (failure instanceof ServiceClosedException) {
            log.debug("election topic '{}': the service is closed", name, failure);
            serviceClosed.run();
            return;
        }
        if (failure instanceof RejectedException
                || failure instanceof IllegalArgumentException
                || failure instanceof UndecodableStateException) {
            if (!refused) {
                LogEvent.ELECTION_REFUSED
                        .on(log)
                        .setCause(failure)
                        .log("election topic '{}': the store does not take a write", name);
            }
            refused = true;
            goOnAfter(lease);
            return;
        }
        log.debug("election topic '{}': a write failed", name, failure);
        goOnAfter(RETRY);
    }

    private void goOnAfter(Duration pause) {
        pausing = true;
        long before = writes;
        mailbox.postLater(pause, () -> {
            if (before == writes) {
                goOn();
            }
        });
    }

    /** Ends the pause after a write, if there is one. */
    void goOn() {
        if (pausing) {
            pausing = false;
            writing = false;
            changed.run();
        }
    }

    /** Renews the lease of an entry from now on; its loss is told in the mailbox. */
    KeptLease keep(String key, String leaseId, long sent, Consumer<LossReason> onLost) {
        Lease kept = new Lease(map.topic().name(), key, leaseId);
        return elections.keeper().keep(map, kept, lease, sent, why -> mailbox.post(() -> onLost.accept(why)));
    }
}
