package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.internal.message.Text;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a disk that neither finishes a write nor fails it. A leader with such a disk commits nothing, but other threads
 * keep sending its heartbeats, so no election would replace it.
 */
final class DiskWatch {

    /* Threads. The supervisor polls, and never blocks. Any thread may read the problem. */

    private static final Logger log = LoggerFactory.getLogger(DiskWatch.class);

    private static final int ELECTION_TIMEOUTS_PER_STALL = 5;

    private final Settings settings;
    private final Router router;
    private final Executor executor;
    private final Duration limit;

    /** The watch counts polls instead of time, so a pause of the whole process is no stall. */
    private final long pollsPerStall;

    private CompletableFuture<Boolean> pending = completedFuture(false);
    private long progress;
    private long polls;
    private volatile @Nullable String problem;

    DiskWatch(Settings settings, Router router, Executor executor, Duration pollInterval) {
        this.settings = settings;
        this.router = router;
        this.executor = executor;
        this.limit = settings.electionTimeout().multipliedBy(ELECTION_TIMEOUTS_PER_STALL);
        this.pollsPerStall = limit.dividedBy(pollInterval);
    }

    @Nullable
    String problem() {
        return problem;
    }

    void poll(RunningGroup group) {
        // The question needs the lock of the log, which a writer holds while the queue of the disk is full.
        boolean waiting = pending.getNow(true);
        if (pending.isDone()) {
            pending = CompletableFuture.supplyAsync(() -> awaitsDisk(group), executor)
                    .exceptionally(closed -> false);
        }
        long reached = group.flushIndex() + group.appliedIndex();
        polls = waiting && reached == progress ? polls + 1 : 0;
        progress = reached;
        if (polls == 0) {
            problem = null;
        } else if (polls % pollsPerStall == 0) {
            onStall(group);
        }
    }

    /** Applying a configuration writes to the disk too, and a leader serves nothing before that. */
    private static boolean awaitsDisk(RunningGroup group) {
        return group.isFlushing()
                || (group.role() == RaftStatus.Role.LEADER && group.appliedIndex() < group.commitIndex());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the next stall repeats a failed attempt
    private void onStall(RunningGroup group) {
        if (problem == null) {
            problem =
                    "the disk of " + settings.directory() + " has not finished a write for more than " + Text.of(limit);
            RaftLogEvent.DISK_STALLED.on(log).log("Raft member '{}' is stalled: {}", settings.name(), problem);
        }
        if (group.role() == RaftStatus.Role.LEADER
                && group.membership().voters().size() > 1) {
            router.handOver()
                    .thenComposeAsync(reply -> group.transferLeadership(null, settings.requestTimeout()), executor);
        }
    }
}
