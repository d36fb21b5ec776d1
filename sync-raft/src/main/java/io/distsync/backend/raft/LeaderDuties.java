package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.Format;
import io.distsync.backend.raft.internal.state.Quota;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work that a leader does on its own during one term.
 *
 * <p><b>Epochs.</b> A member cannot tell a directory that was restored from a backup from its latest one. A leader that
 * has not been up to date since its start therefore opens a new epoch before it serves any request. Versions and fencing
 * tokens then exceed those of a lost history.
 *
 * <p><b>Upgrade.</b> Epochs need {@link Format} 2, so the first epoch waits until every member has reported that format.
 * The leader serves requests in the meantime if a member runs an earlier release or stays silent.
 *
 * <p><b>Digests.</b> After each of its snapshots, the leader makes all members compute a digest at the same index.
 *
 * <p><b>Trims.</b> The leader shortens the largest histories when the state approaches its {@link Quota}.
 *
 * <p><b>Hand-over.</b> A leader that the voters cannot call gives up its role. See {@link Reachability}.
 */
final class LeaderDuties {

    /* Threads. The caller serialises the ticks. Only one command or survey is in progress at a time. */

    private static final Logger log = LoggerFactory.getLogger(LeaderDuties.class);

    private static final long SURVEY_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();
    private static final long TRIM_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int REQUEST_TIMEOUTS_OF_SILENCE = 5;

    private final RunningGroup group;
    private final Leadership leadership;
    private final Transport transport;
    private final MembershipChanges changes;
    private final Reachability reachability;
    private final long silenceEndNanos;

    private volatile boolean mayServe;
    private CompletableFuture<?> running = completedFuture(null);
    private long nextSurveyNanos;
    private long digestedSnapshot;
    private long postponements;
    private long nextTrimNanos;
    private long trims;

    LeaderDuties(
            Settings settings,
            RunningGroup group,
            Leadership leadership,
            Transport transport,
            MembershipChanges changes) {
        this.group = group;
        this.leadership = leadership;
        this.transport = transport;
        this.changes = changes;
        this.nextSurveyNanos = TimeSource.system().nanos();
        this.nextTrimNanos = nextSurveyNanos;
        this.silenceEndNanos = nextSurveyNanos + settings.requestTimeout().toNanos() * REQUEST_TIMEOUTS_OF_SILENCE;
        this.digestedSnapshot = group.snapshotIndex();
        this.reachability = new Reachability(group.self().id(), settings.requestTimeout(), nextSurveyNanos);
    }

    void recordCall(String memberId) {
        reachability.recordCall(memberId);
    }

    boolean mayServe() {
        return mayServe;
    }

    /**
     * Starts the next duty, if one is due.
     *
     * @param hasBeenUpToDate whether a majority has confirmed this member's state since the member started
     */
    void tick(boolean hasBeenUpToDate, long nowNanos) {
        boolean upgraded = group.topics().format() == Format.CURRENT;
        if (hasBeenUpToDate || (!upgraded && nowNanos - silenceEndNanos >= 0)) {
            mayServe = true;
        }
        if (!running.isDone()) {
            return;
        }
        if (reachability.pollUnreachable(group.membership(), nowNanos)) {
            running = changes.resignAsUnreachable(group, leadership.term()).toCompletableFuture();
        } else if (!upgraded) {
            if (nowNanos - nextSurveyNanos >= 0) {
                nextSurveyNanos = nowNanos + SURVEY_INTERVAL_NANOS;
                running = upgradeIfSupported(group.membership());
            }
        } else if (!mayServe) {
            running = openEpoch().toCompletableFuture();
        } else if (group.snapshotIndex() > digestedSnapshot) {
            digestedSnapshot = group.snapshotIndex();
            running = leadership.append(new Command.Digest()).toCompletableFuture();
        } else if (nowNanos - nextTrimNanos >= 0) {
            nextTrimNanos = nowNanos + TRIM_INTERVAL_NANOS;
            leadership.dueTrim().ifPresent(this::trim);
        }
    }

    private void trim(Command.Trim command) {
        running = leadership.append(command).toCompletableFuture();
        if (LogEvent.shouldLogOccurrence(++trims)) {
            RaftLogEvent.HISTORY_TRIMMED
                    .on(log)
                    .log(
                            "The Raft state approaches its quota, so {} topics keep only the changes of the last {}; the largest is '{}'",
                            command.names().size(),
                            Text.of(Topics.TRIM_GRACE),
                            command.names().get(0));
        }
    }

    private CompletableFuture<?> upgradeIfSupported(RaftMembership surveyed) {
        Set<String> missing = new ConcurrentSkipListSet<>();
        CompletableFuture<?>[] greetings = surveyed.without(group.self().name()).peers().stream()
                .map(peer -> transport.greet(peer.address()).thenAccept(reply -> {
                    if (!supportsCurrentFormat(reply)) {
                        missing.add(peer.name());
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(greetings).thenCompose(all -> {
            if (missing.isEmpty()) {
                return upgrade(surveyed);
            }
            reportPendingUpgrade(missing);
            return completedFuture(null);
        });
    }

    private void reportPendingUpgrade(Set<String> missing) {
        if (mayServe && LogEvent.shouldLogOccurrence(++postponements)) {
            RaftLogEvent.FORMAT_PENDING
                    .on(log)
                    .log(
                            "The Raft log has no quota and no new epochs until the members {} are upgraded and running, or removed",
                            missing);
        }
    }

    private boolean supportsCurrentFormat(Reply reply) {
        if (!(reply instanceof Reply.Greeting greeting)) {
            return false;
        }
        if (greeting.format() < Format.CURRENT) {
            mayServe = true;
        }
        return greeting.format() >= Format.CURRENT;
    }

    /** Excludes membership changes, which could add a member of an earlier release after the survey. */
    private CompletionStage<Reply> upgrade(RaftMembership surveyed) {
        return changes.exclusively(
                        group,
                        () -> group.membership().equals(surveyed)
                                ? openEpoch()
                                : completedFuture(new Reply.Unavailable("the members have changed")))
                .whenComplete((reply, failure) -> {
                    if (reply instanceof Reply.Done) {
                        RaftLogEvent.FORMAT_UPGRADED.on(log).log("The Raft log now has format {}", Format.CURRENT);
                    }
                });
    }

    private CompletionStage<Reply> openEpoch() {
        return leadership.append(new Command.OpenEpoch()).whenComplete((reply, failure) -> {
            if (reply instanceof Reply.Done) {
                mayServe = true;
            }
        });
    }
}
