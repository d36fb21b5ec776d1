package io.distsync.election;

import io.distsync.CommitBuilder;
import io.distsync.SyncMap;
import io.distsync.election.ElectionRule.Campaign;
import io.distsync.election.ElectionRule.EndTerm;
import io.distsync.election.ElectionRule.Idle;
import io.distsync.election.ElectionRule.Join;
import io.distsync.election.ElectionRule.Leave;
import io.distsync.election.ElectionRule.Self;
import io.distsync.election.ElectionRule.Step;
import io.distsync.election.ElectionRule.Vacate;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.Timers;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.lease.LossReason;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A local candidate. After each event, it asks {@link ElectionRule} for the next step and performs that step. The
 * candidate has at most one entry in the store: a queue entry while it waits, or the leader entry while it leads.
 */
final class Candidate implements Candidacy {

    /*
     * Threads. Replies, changes, timers and calls of the application all become tasks of the mailbox, which guards the
     * mutable fields. No task blocks. Steps pause while a write is in flight, and from the end of a term until "revoked"
     * returns. A term may end at any time. The listener and the health check run on callback threads.
     */

    private static final Logger log = LoggerFactory.getLogger(Candidate.class);
    private static final Duration NO_THREAD_RETRY_DELAY = Duration.ofSeconds(1);

    private final SyncElections elections;
    private final String name;
    private final CandidateOptions options;
    private final String id = Randomness.uuid().toString();
    private final String queueKey = Succession.key(id);
    private final Mailbox mailbox = Mailbox.direct(
            failure -> LogEvent.ELECTION_FAILED.on(log).setCause(failure).log("An election step failed"));
    private final Timers timers;
    private final ElectionTopic topic;
    private final LeadershipNotifier notifier;
    private final @Nullable CandidateHealth health;
    private final CompletableFuture<Void> decided = new CompletableFuture<>();
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    /** The current term, from the election until {@code revoked} has returned. */
    private volatile @Nullable Term term;

    private @Nullable LeasedEntry<StoredCandidate> queueEntry;
    private Scheduler.@Nullable Cancellable idleTimer;
    private boolean electedIsRunning;
    private boolean electedFailedRecently;
    private boolean deposed;
    private boolean healthy;
    private boolean leaving;
    private boolean stopped;

    Candidate(
            SyncElections elections,
            String name,
            CandidateOptions options,
            LeadershipListener listener,
            SyncMap<StoredCandidate> map) {
        this.elections = elections;
        this.name = name;
        this.options = options;
        timers = new Timers(mailbox, elections.runtime().scheduler());
        topic = new ElectionTopic(elections.runtime(), mailbox, map, options.lease(), this::step, this::stop);
        notifier = new LeadershipNotifier(elections, name, listener, mailbox);
        health = options.health() == null
                ? null
                : new CandidateHealth(
                        elections, mailbox, timers, options.health(), options.healthInterval(), this::onHealthResult);
        healthy = health == null;
    }

    void start() {
        mailbox.post(() -> {
            if (stopped) {
                return;
            }
            if (health != null) {
                health.start();
            }
            topic.start();
            step();
        });
    }

    @Override
    public String election() {
        return name;
    }

    @Override
    public boolean isLeader() {
        return term().isPresent();
    }

    @Override
    public Optional<LeaderTerm> term() {
        return Optional.<LeaderTerm>ofNullable(term).filter(LeaderTerm::isValid);
    }

    @Override
    public CompletionStage<Void> whenDecided() {
        return decided.minimalCompletionStage();
    }

    ElectionStatus status() {
        return new ElectionStatus(
                name, topic.leader(), term().map(LeaderTerm::token).orElse(null));
    }

    @Override
    public void resign() {
        mailbox.post(() -> {
            if (term != null) {
                endTerm(term, RevocationReason.RESIGNED);
            }
        });
    }

    @Override
    public void close() {
        CompletableFuture<Void> left = leave();
        if (!isListenerThread()) {
            elections.runtime().awaitHandOver(left, this::isInTerm);
        }
    }

    /** Returns whether a term has begun whose listener has not yet returned from {@code revoked}. */
    boolean isInTerm() {
        return term != null;
    }

    boolean isListenerThread() {
        return notifier.isListenerThread();
    }

    /** Ends the term and leaves the queue. The future completes after the store has deleted the entry. */
    CompletableFuture<Void> leave() {
        mailbox.post(() -> {
            leaving = true;
            topic.endBackoff();
            step();
        });
        return removed;
    }

    /** Stops the candidate without waiting for the store to delete its entry. */
    CompletableFuture<Void> abandon() {
        mailbox.post(this::stop);
        return removed;
    }

    // --- steps ------------------------------------------------------------------------------------------------------

    private void step() {
        if (stopped || topic.isBusy() || (term != null && term.endReason() != null)) {
            return;
        }
        if (idleTimer != null) {
            idleTimer.cancel();
            idleTimer = null;
        }
        Succession succession = topic.succession();
        if (term != null || (succession != null && succession.leader() != null && !succession.isLedBy(id))) {
            decided.complete(null);
        }
        long now = elections.runtime().time().nanos();
        perform(
                deposed
                        ? ElectionRule.nextAfterDeposition(self(), succession, now)
                        : ElectionRule.next(self(), succession, now));
    }

    private Self self() {
        Version queueVersion = queueEntry != null && queueEntry.isValid() ? queueEntry.version() : null;
        Version termVersion = term == null ? null : term.entry().version();
        return new Self(id, options.priority(), ineligibility(), queueVersion, termVersion);
    }

    /** Returns the reason why this candidate must not lead, or {@code null} if it is eligible. */
    private @Nullable RevocationReason ineligibility() {
        if (leaving || elections.isClosed()) {
            return RevocationReason.CLOSED;
        }
        if (electedFailedRecently) {
            return RevocationReason.FAILED;
        }
        return healthy ? null : RevocationReason.UNHEALTHY;
    }

    private void perform(Step step) {
        if (step instanceof Idle idle) {
            idle(idle.timeoutNanos());
        } else if (step instanceof Join) {
            join(commit -> {});
        } else if (step instanceof Leave leave) {
            releaseQueueEntry();
            topic.commit(deletion(queueKey, leave.queueVersion()));
        } else if (step instanceof Campaign campaign) {
            campaign(campaign.queueVersion());
        } else if (step instanceof Vacate vacate && vacate.join()) {
            join(deletion(Succession.LEADER, vacate.term()));
        } else if (step instanceof Vacate vacate) {
            topic.commit(deletion(Succession.LEADER, vacate.term()));
        } else if (step instanceof EndTerm end) {
            endTerm(Objects.requireNonNull(term), end.reason());
        }
    }

    private void idle(@Nullable Long timeoutNanos) {
        if (leaving) {
            stop();
        } else if (timeoutNanos != null) {
            idleTimer = timers.schedule(Duration.ofNanos(timeoutNanos), this::step);
        }
    }

    private void join(Consumer<CommitBuilder<StoredCandidate>> prepare) {
        LeasedEntry<StoredCandidate> entry = topic.newEntry(queueKey, loss -> step());
        topic.commit(prepare, entry.put(member()), () -> {
            releaseQueueEntry();
            queueEntry = entry;
            deposed = false;
        });
    }

    private void campaign(Version queueVersion) {
        Term next = new Term(elections, name, topic, this::onTermEnded);
        topic.commit(
                deletion(queueKey, queueVersion).andThen(commit -> commit.expectAbsent(Succession.LEADER)),
                next.entry().put(member()),
                () -> startTerm(next));
    }

    private static Consumer<CommitBuilder<StoredCandidate>> deletion(String key, Version expected) {
        return commit -> commit.expect(key, expected).delete(key);
    }

    private StoredCandidate member() {
        return options.member(id, elections.owner(), elections.runtime().time().epochMillis());
    }

    private void releaseQueueEntry() {
        if (queueEntry != null) {
            queueEntry.release();
            queueEntry = null;
        }
    }

    private void onHealthResult(boolean result) {
        if (healthy != result) {
            healthy = result;
            LogEvent.ELECTION_HEALTH_TURNED
                    .on(log)
                    .log("Election '{}': this candidate is {}", name, result ? "healthy" : "not healthy");
            step();
        }
    }

    // --- terms ------------------------------------------------------------------------------------------------------

    private void startTerm(Term next) {
        releaseQueueEntry();
        if (ineligibility() != null || !next.isValid()) {
            // The reply came too late. The next step deletes the leader entry.
            next.entry().release();
            return;
        }
        term = next;
        LogEvent.ELECTION_WON
                .on(log)
                .log("Election '{}': this node became the leader with token {}", name, next.token());
        electedIsRunning = true;
        notifier.elected(next, () -> afterElected(next), () -> onElectedFailed(next));
    }

    private void onElectedFailed(Term current) {
        electedFailedRecently = true;
        timers.schedule(options.lease(), () -> {
            electedFailedRecently = false;
            step();
        });
        afterElected(current);
    }

    private void afterElected(Term current) {
        electedIsRunning = false;
        RevocationReason reason = current.endReason();
        if (reason != null) {
            revoke(current, reason);
        } else {
            step();
        }
    }

    /**
     * Ends the term. If the lease counts as lost, its loss callback calls {@link #onTermEnded}. A closing candidate
     * renews the lease until {@code revoked} has returned, because a shutdown is no reason to overlap with a successor.
     */
    private void endTerm(Term current, RevocationReason reason) {
        if (reason == RevocationReason.GONE) {
            current.entry().lose(LossReason.GONE);
        } else if (reason == RevocationReason.CLOSED
                ? current.isValid()
                : current.entry().release()) {
            onTermEnded(current, reason);
        }
    }

    private void onTermEnded(Term ended, RevocationReason reason) {
        if (term == ended && ended.endReason() == null) {
            LogEvent.ELECTION_TERM_ENDED
                    .on(log)
                    .log("Election '{}': this node is no longer the leader: {}", name, reason);
            deposed = reason == RevocationReason.GONE;
            ended.end(reason);
            if (!electedIsRunning) {
                revoke(ended, reason);
            }
        }
    }

    private void revoke(Term ended, RevocationReason reason) {
        notifier.revoked(ended, reason, () -> {
            ended.entry().release();
            term = null;
            step();
        });
    }

    // --- stopping ---------------------------------------------------------------------------------------------------

    private void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        decided.complete(null);
        topic.stop();
        releaseQueueEntry();
        if (health != null) {
            health.stop();
        }
        timers.cancelAll();
        closeTopic();
    }

    /** Closes the topic on a callback thread, because closing waits for the feed and must not block the mailbox. */
    private void closeTopic() {
        boolean started = elections.runCallback(() -> {
            topic.close();
            elections.remove(this);
            removed.complete(null);
        });
        if (!started) {
            timers.schedule(NO_THREAD_RETRY_DELAY, this::closeTopic);
        }
    }
}
