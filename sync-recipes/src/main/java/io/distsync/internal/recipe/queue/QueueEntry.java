package io.distsync.internal.recipe.queue;

import io.distsync.CommitOutcome.Written;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import io.distsync.lease.Release;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The entry of a local request in a queue. A {@link LeasedEntry} keeps it alive in the store. This class sends its two writes,
 * the join and the delete, through the {@link QueueCommitBatcher}, and notifies the local waiters that it blocks.
 */
public final class QueueEntry {

    /*
     * Threads. Write access to the leased entry passes from one party to the next: the batcher (or the orphan cleaner) has it
     * while a write is pending, and otherwise the request or the releasing holder. The monitor guards the successors and the
     * flags. No successor is called while the monitor is held.
     */

    /** The prefix of the keys of all queue entries. */
    public static final String KEY_PREFIX = "q/";

    /** A waiter on this node that an entry blocks. It receives at most one call, on any thread. */
    public interface Successor {

        /**
         * Called when the exclusive holder has released the entry, so the successor may acquire immediately.
         *
         * @param accepted the callback to run if the successor acquires
         */
        void onHandOff(Runnable accepted);

        /** Called when the entry has left the queue without a hand-off. Earlier entries may still block the successor. */
        void onRemoved();
    }

    private final LockRequest request;
    private final LocalQueue queue;
    private final LeasedEntry<Contender> leased;
    private final Write<Contender> put;
    private final CompletableFuture<Release> released = new CompletableFuture<>();
    private final Set<Successor> successors = new LinkedHashSet<>();
    private QueueCommitBatcher.@Nullable Join join;
    private volatile GrantScopes.@Nullable Grant sharedGrant;
    private boolean handedOff;
    private boolean withdrawn;
    private boolean removed;

    QueueEntry(LockRequest request) {
        this.request = request;
        this.queue = request.queue();
        this.leased = new LeasedEntry.Context<>(queue.map(), queue.runtime().keeper(), request::post)
                .sequentialEntry(KEY_PREFIX, request.lease(), reason -> request.onLost(this, reason));
        this.put = leased.put(request.contender());
    }

    LeasedEntry<Contender> leased() {
        return leased;
    }

    /** Returns the grant that this entry shares with the local entries directly before it. */
    GrantScopes.Grant sharedGrant() {
        return Objects.requireNonNull(sharedGrant);
    }

    // --- joining ----------------------------------------------------------------------------------------------------

    void join(Selection.Range selection, @Nullable Executor caller) {
        join = new QueueCommitBatcher.Join(this, put, selection, caller);
        queue.batcher().submit(join);
    }

    /** Cancels the join and returns {@code true}, unless the join has already been sent. */
    boolean cancelJoin() {
        boolean cancelled = join != null && queue.batcher().cancel(join);
        if (cancelled) {
            discard();
        }
        return cancelled || (join != null && queue.batcher().cancelCommit(join)); // Its failure discards the entry.
    }

    /** Starts the renewals and makes the entry visible to local waiters. */
    void onJoinApplied(Written<Contender> written, long sentNanos, GrantScopes.Grant ofNeighbours) {
        sharedGrant = ofNeighbours;
        put.applied(written, sentNanos);
        queue.add(this);
    }

    void onJoined(MapPage<Contender> tail) {
        request.post(() -> request.onJoined(this, tail));
    }

    void onJoinFailed(Throwable failure) {
        request.post(() -> {
            join = null; // already sent, so cancelJoin() need not search the backlog
            request.fail(failure);
        });
    }

    /** Deletes the entry that a join with an unknown outcome has left in the store. */
    void withdrawOrphan(MapEntry<Contender> stored) {
        leased.release();
        put.applied(new Written<>(stored.key(), stored.versioned(), true), queue.now());
        withdraw(null);
    }

    /** Finishes a join that has left nothing to delete. */
    void discard() {
        put.failed();
        request.post(request::onEntryRemoved);
    }

    // --- leaving ----------------------------------------------------------------------------------------------------

    /**
     * Hands the lock off to the local successors and deletes the entry. A shared holder does not hand off, because other
     * holders may precede it.
     *
     * @return a future that completes when a successor has acquired or the delete has finished
     */
    CompletableFuture<Release> handOffAndWithdraw(@Nullable Executor caller) {
        if (!request.contender().shared()) {
            synchronized (this) {
                handedOff = true;
            }
            takeSuccessors().forEach(successor -> successor.onHandOff(() -> released.complete(Release.RELEASED)));
        }
        withdraw(released.isDone() ? null : caller);
        return released;
    }

    /** Stops the renewals and deletes the entry from the store. Only the first call has an effect. */
    void withdraw(@Nullable Executor caller) {
        synchronized (this) {
            if (withdrawn) {
                return;
            }
            withdrawn = true;
        }
        queue.batcher().submit(new QueueCommitBatcher.Delete(this, leased.delete(), caller));
    }

    void onDeleteFinished(Release outcome) {
        queue.remove(this);
        synchronized (this) {
            removed = true;
        }
        released.complete(outcome);
        takeSuccessors().forEach(Successor::onRemoved);
        request.post(request::onEntryRemoved);
    }

    // --- successors -------------------------------------------------------------------------------------------------

    /** Notifies the successor of a hand-off or removal, immediately if either has already happened. */
    public Subscription addSuccessor(Successor successor) {
        synchronized (this) {
            if (!handedOff && !removed) {
                successors.add(successor);
                return () -> removeSuccessor(successor);
            }
        }
        if (isHandedOff()) {
            successor.onHandOff(() -> {});
        } else {
            successor.onRemoved();
        }
        return () -> {};
    }

    synchronized boolean isHandedOff() {
        return handedOff;
    }

    private synchronized void removeSuccessor(Successor successor) {
        successors.remove(successor);
    }

    private synchronized List<Successor> takeSuccessors() {
        List<Successor> taken = List.copyOf(successors);
        successors.clear();
        return taken;
    }
}
