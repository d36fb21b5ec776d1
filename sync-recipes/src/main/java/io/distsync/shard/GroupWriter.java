package io.distsync.shard;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.CommitOutcome.Committed;
import io.distsync.backend.Selection;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Timers;
import io.distsync.internal.recipe.lease.EntryCommitter;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the commits of one member, one at a time, and tracks whether the view includes the last reply. */
final class GroupWriter {

    /* Threads. The group's mailbox guards all fields and runs all callbacks. */

    private static final Logger log = LoggerFactory.getLogger(GroupWriter.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));
    private static final Duration REWIND_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final GroupView view;
    private final Timers timers;
    private final EntryCommitter<StoredGroupEntry> committer;
    private final Runnable onReady;
    private final Runnable onServiceClosed;

    private Version requiredHead = Version.ABSENT;
    private long commitCount;
    private int failures;
    private boolean backingOff;
    private boolean rejectionLogged;
    private boolean stopped;

    GroupWriter(
            GroupView view,
            LeasedEntry.Context<StoredGroupEntry> entries,
            Scheduler scheduler,
            Runnable onReady,
            Runnable onServiceClosed) {
        this.view = view;
        this.timers = new Timers(view.mailbox(), scheduler);
        this.committer = new EntryCommitter<>(entries);
        this.onReady = onReady;
        this.onServiceClosed = onServiceClosed;
    }

    boolean isBusy() {
        return committer.isInFlight() || backingOff;
    }

    boolean isViewBehind() {
        return requiredHead.isNewerThan(view.state().head());
    }

    void commit(Consumer<CommitBuilder<StoredGroupEntry>> prepare) {
        commit(prepare, List.of(), committed -> {});
    }

    /** Sends a commit once. After a conflict or a failure, the rules decide again. */
    void commit(
            Consumer<CommitBuilder<StoredGroupEntry>> prepare,
            List<Write<StoredGroupEntry>> writes,
            Consumer<Committed<StoredGroupEntry>> onCommitted) {
        commitCount++;
        timers.cancelAll();
        Version headAtSend = view.state().head();
        committer.commit(prepare, writes, outcome -> onReply(outcome, headAtSend, onCommitted), this::onFailure);
    }

    /** Ignores the replies that are still in flight. */
    void stop() {
        stopped = true;
        timers.cancelAll();
    }

    private void onReply(
            CommitOutcome<StoredGroupEntry> outcome,
            Version headAtSend,
            Consumer<Committed<StoredGroupEntry>> onCommitted) {
        if (stopped) {
            return;
        }
        requiredHead = outcome.head();
        if (outcome instanceof Committed<StoredGroupEntry> committed) {
            failures = 0;
            rejectionLogged = false;
            onCommitted.accept(committed);
        } else if (!requiredHead.isNewerThan(headAtSend)) {
            backOff(); // No newer change explains the conflict, so an immediate retry would fail too.
        }
        onReady.run();
    }

    private void onFailure(Throwable failure) {
        if (stopped) {
            return;
        }
        if (failure instanceof ServiceClosedException) {
            onServiceClosed.run();
            return;
        }
        if (isPermanent(failure) && !rejectionLogged) {
            rejectionLogged = true;
            LogEvent.SHARDS_WRITE_REJECTED
                    .on(log)
                    .setCause(failure)
                    .log("Shard group '{}': a write was rejected; retrying", view.name());
        } else {
            log.debug("Shard group '{}': a write failed", Text.printable(view.name()), failure);
        }
        backOff();
    }

    private static boolean isPermanent(Throwable failure) {
        return failure instanceof RejectedException
                || failure instanceof IllegalArgumentException
                || failure instanceof UndecodableStateException;
    }

    private void backOff() {
        backingOff = true;
        timers.schedule(BACKOFF.delay(failures++), () -> {
            backingOff = false;
            onReady.run();
        });
    }

    /**
     * Reads the store's head if the view stays behind, because the view never reaches a head that the store has lost.
     * Must not be called while the writer is busy.
     */
    void scheduleRewindCheck() {
        timers.cancelAll();
        timers.schedule(REWIND_CHECK_INTERVAL, () -> {
            if (isViewBehind()) {
                readHead();
            }
        });
    }

    private void readHead() {
        long commitsBefore = commitCount;
        try {
            var unused = view.map()
                    .readAsync(Selection.none())
                    .whenComplete((page, failure) -> view.mailbox().post(() -> {
                        if (failure == null && commitsBefore == commitCount && requiredHead.isNewerThan(page.head())) {
                            requiredHead = page.head();
                        }
                        onReady.run();
                    }));
        } catch (ServiceClosedException e) {
            onServiceClosed.run();
        }
    }
}
