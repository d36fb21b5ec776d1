package io.distsync.internal.recipe.queue;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.CommitOutcome.Committed;
import io.distsync.CommitOutcome.Conflict;
import io.distsync.CommitOutcome.Written;
import io.distsync.backend.Check;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import io.distsync.lease.Release;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the joins and deletes of this node to one queue. One commit is in flight at a time. Writes that arrive in the
 * meantime share the next commit, and joins keep their order.
 *
 * <p>This is group commit: DeWitt et al., "Implementation techniques for main memory database systems", 1984.
 */
final class QueueCommitBatcher {

    /*
     * Threads. Any thread may add a write to the concurrent backlog or cancel it there. A direct mailbox runs everything else,
     * so the thread that brings a reply also sends the next batch.
     */

    private static final Logger log = LoggerFactory.getLogger(QueueCommitBatcher.class);

    /** Keeps a batch so small that one ordinary read returns all its new entries and their predecessors. */
    private static final int MAX_BATCH_SIZE = 48;

    sealed interface QueueWrite permits Join, Delete {

        /** Returns the blocked thread that can process the reply, or {@code null} if there is none. */
        @Nullable
        Executor caller();
    }

    record Join(
            QueueEntry entry,
            Write<Contender> write,
            Selection.Range selection,
            @Nullable Executor caller) implements QueueWrite {}

    record Delete(
            QueueEntry entry,
            Write<Contender> write,
            @Nullable Executor caller) implements QueueWrite {}

    private final LocalQueue queue;
    private final Mailbox mailbox;
    private final OrphanCleaner orphans;
    private final Queue<QueueWrite> backlog = new ConcurrentLinkedQueue<>();
    private boolean inFlight;

    /** The head after the last commit of this node. */
    private Version head = Version.ABSENT;

    /** Belongs to all entries since the last change from elsewhere, because no holder on another node can come between them. */
    private GrantScopes.Grant sharedGrant;

    /** The commit in flight, if it has only one join. */
    private volatile @Nullable LoneJoin lone;

    private record LoneJoin(Join join, CompletableFuture<?> reply, CompletableFuture<Long> sentNanos) {}

    QueueCommitBatcher(LocalQueue queue) {
        this.queue = queue;
        this.mailbox = Mailbox.direct(queue::logUnexpected);
        this.orphans = new OrphanCleaner(queue, mailbox);
        this.sharedGrant = queue.runtime().newGrant();
    }

    void submit(QueueWrite write) {
        backlog.add(write);
        mailbox.post(() -> {
            if (inFlight && write instanceof Delete) {
                queue.map().expedite();
            }
            sendBacklog();
        });
    }

    /** Removes the join from the backlog. Returns {@code false} if the join has already been sent. */
    boolean cancel(Join join) {
        return backlog.remove(join);
    }

    /** Cancels a commit that has only this join and still waits in the node. Returns whether the join has certainly failed. */
    boolean cancelCommit(Join join) {
        LoneJoin waiting = lone;
        if (waiting == null
                || waiting.join().entry() != join.entry()
                || waiting.sentNanos().isDone()) {
            return false;
        }
        return waiting.reply().cancel(false)
                || waiting.reply()
                        .handle((outcome, failure) -> failure instanceof NotAppliedException)
                        .getNow(false);
    }

    private void sendBacklog() {
        if (!inFlight && !backlog.isEmpty()) {
            send(Batch.takeFrom(backlog));
        }
    }

    private void send(Batch batch) {
        if (batch.size() == 0) {
            return;
        }
        inFlight = true;
        // An overloaded node can hold a join back for longer than its lease.
        CompletableFuture<Long> sentNanos = new CompletableFuture<>();
        var reply = commit(batch, () -> sentNanos.complete(queue.now()));
        lone = batch.size() == 1 && batch.deletes().isEmpty()
                ? new LoneJoin(batch.joins().get(0), reply, sentNanos)
                : null;
        var unused = reply.whenComplete(
                (outcome, failure) -> mailbox.post(() -> onReply(batch, sentNanos.getNow(0L), outcome, failure)));
    }

    private CompletableFuture<CommitOutcome<Contender>> commit(Batch batch, Runnable beforeSend) {
        try {
            return queue.map().commitOn(batch.caller(), batch::addTo, beforeSend);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void onReply(
            Batch batch, long sentNanos, @Nullable CommitOutcome<Contender> outcome, @Nullable Throwable failure) {
        inFlight = false;
        lone = null;
        try {
            if (outcome instanceof Committed<Contender> committed) {
                onCommitted(batch, committed, sentNanos);
            } else if (outcome instanceof Conflict<Contender> conflict) {
                onConflict(batch, conflict);
            } else {
                onFailure(batch, Objects.requireNonNull(failure));
            }
        } finally {
            sendBacklog();
        }
    }

    /** Registers all new entries first, so that each waiter recognizes a predecessor from the same batch as local. */
    private void onCommitted(Batch batch, Committed<Contender> committed, long sentNanos) {
        List<Written<Contender>> written = committed.written();
        if (!followsOwnCommit(committed)) {
            sharedGrant = queue.runtime().newGrant();
        }
        head = committed.head();
        int deleteCount = batch.deletes().size();
        for (int i = 0; i < batch.joins().size(); i++) {
            batch.joins().get(i).entry().onJoinApplied(written.get(deleteCount + i), sentNanos, sharedGrant);
        }
        batch.joins().forEach(join -> join.entry().onJoined(committed.selected()));
        for (int i = 0; i < deleteCount; i++) {
            Delete delete = batch.deletes().get(i);
            delete.write().applied(written.get(i), sentNanos);
            delete.entry().onDeleteFinished(Release.RELEASED);
        }
    }

    /** Each write of a batch uses one revision. */
    private boolean followsOwnCommit(Committed<Contender> committed) {
        return committed.head().epoch() == head.epoch()
                && committed.head().revision()
                        == head.revision() + committed.written().size();
    }

    /** Completes the deletes whose entry no longer exists and sends the rest of the batch again. */
    private void onConflict(Batch batch, Conflict<Contender> conflict) {
        Set<String> missingKeys = conflict.failed().stream()
                .map(failed -> ((Check.VersionIs) failed.check()).key())
                .collect(Collectors.toSet());
        List<Delete> remaining = new ArrayList<>();
        for (Delete delete : batch.deletes()) {
            if (missingKeys.contains(delete.write().entry().key())) {
                delete.write().failed();
                delete.entry().onDeleteFinished(Release.ALREADY_LOST);
            } else {
                remaining.add(delete);
            }
        }
        send(new Batch(remaining, batch.joins()));
    }

    private void onFailure(Batch batch, Throwable failure) {
        List<QueueEntry> joining = batch.joins().stream().map(Join::entry).toList();
        joining.forEach(entry -> entry.onJoinFailed(failure));
        if (failure instanceof OutcomeUnknownException) {
            orphans.add(joining);
        } else {
            joining.forEach(QueueEntry::discard);
        }
        if (failure instanceof RejectedException && !joining.isEmpty()) {
            // A rejected join must not keep a released lock busy.
            send(new Batch(batch.deletes(), List.of()));
            return;
        }
        for (Delete delete : batch.deletes()) {
            log.debug(
                    "Failed to delete entry {} of {}; it expires with its lease",
                    delete.write().entry().key(),
                    queue,
                    failure);
            delete.write().failed();
            delete.entry().onDeleteFinished(Release.RELEASED);
        }
    }

    /** The writes of one commit. The deletes come first. */
    private record Batch(List<Delete> deletes, List<Join> joins) {

        static Batch takeFrom(Queue<QueueWrite> backlog) {
            Batch batch = new Batch(new ArrayList<>(), new ArrayList<>());
            while (batch.size() < MAX_BATCH_SIZE) {
                QueueWrite write = backlog.poll();
                if (write instanceof Join join) {
                    batch.joins.add(join);
                } else if (write instanceof Delete delete) {
                    batch.deletes.add(delete);
                } else {
                    break;
                }
            }
            return batch;
        }

        int size() {
            return deletes.size() + joins.size();
        }

        @Nullable
        Executor caller() {
            Executor joining = firstCaller(joins);
            return joining != null ? joining : firstCaller(deletes);
        }

        private static @Nullable Executor firstCaller(List<? extends QueueWrite> writes) {
            for (QueueWrite write : writes) {
                if (write.caller() != null) {
                    return write.caller();
                }
            }
            return null;
        }

        void addTo(CommitBuilder<Contender> commit) {
            for (Delete delete : deletes) {
                // After the store has lost its data, the same key can belong to another request.
                LeasedEntry<Contender> entry = delete.write().entry();
                commit.expect(entry.key(), entry.version());
                delete.write().addTo(commit);
            }
            joins.forEach(join -> join.write().addTo(commit));
            commit.select(selection());
        }

        /** Returns a selection that covers the selection of each join, although later joins extend the queue. */
        private Selection selection() {
            if (joins.isEmpty()) {
                return Selection.none();
            }
            int largestLimit = 0;
            for (Join join : joins) {
                largestLimit = Math.max(largestLimit, join.selection().limit());
            }
            return Selection.last(
                    joins.get(0).selection().prefix(), Math.min(largestLimit + joins.size() - 1, Limits.MAX_PAGE));
        }
    }
}
