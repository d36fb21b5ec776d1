package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.Quota;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work that a leader does on its own during one term.
 *
 * <p><b>Epochs.</b> A member cannot tell a directory that was restored from a backup from its latest one. A leader that
 * has not been up to date since its start therefore opens a new epoch before it serves any request. Versions and fencing
 * tokens then exceed those of a lost history. So does the leader of a state that has no epoch yet.
 *
 * <p><b>Digests.</b> After each of its snapshots, the leader makes all members compute a digest at the same index.
 *
 * <p><b>Trims.</b> The leader shortens the largest histories when the state approaches its {@link Quota}.
 *
 * <p><b>Hand-over.</b> A leader that the voters cannot call gives up its role. See {@link Reachability}.
 */
final class LeaderDuties {

    /* Threads. The caller serialises the ticks. Only one command is in progress at a time. */

    private static final Logger log = LoggerFactory.getLogger(LeaderDuties.class);

    private static final long TRIM_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final RunningGroup group;
    private final Leadership leadership;
    private final MembershipChanges changes;
    private final Reachability reachability;

    private volatile boolean mayServe;
    private CompletableFuture<?> running = completedFuture(null);
    private long digestedSnapshot;
    private long nextTrimNanos;
    private long trims;

    LeaderDuties(Settings settings, RunningGroup group, Leadership leadership, MembershipChanges changes) {
        this.group = group;
        this.leadership = leadership;
        this.changes = changes;
        this.nextTrimNanos = TimeSource.system().nanos();
        this.digestedSnapshot = group.snapshotIndex();
        this.reachability = new Reachability(group.self().id(), settings.requestTimeout(), nextTrimNanos);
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
        if (hasBeenUpToDate && group.topics().hasEpoch()) {
            mayServe = true;
        }
        if (!running.isDone()) {
            return;
        }
        if (reachability.pollUnreachable(group.membership(), nowNanos)) {
            running = changes.resignAsUnreachable(group, leadership.term()).toCompletableFuture();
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

    private CompletionStage<Reply> openEpoch() {
        return leadership.append(new Command.OpenEpoch()).whenComplete((reply, failure) -> {
            if (reply instanceof Reply.Done) {
                mayServe = true;
            }
        });
    }
}
