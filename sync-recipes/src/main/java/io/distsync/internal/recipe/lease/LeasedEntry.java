package io.distsync.internal.recipe.lease;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome.Written;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.backend.Lease;
import io.distsync.lease.LossReason;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An entry that this process keeps alive in the store, such as a lock request, a candidate, a registration or a share
 * of a counter. Internal: not for applications.
 *
 * <ol>
 *   <li>{@link #put} returns a {@link Write}. A committer adds the write to a commit and reports the result, so many
 *       entries can share one commit. {@link EntryCommitter} is the standard committer.
 *   <li>Once the write is applied, the {@link LeaseKeeper} renews the lease and the entry is {@linkplain #isValid
 *       valid}.
 *   <li>If the lease is lost, the entry notifies its recipe. The recipe starts over with another {@link #put}, or with
 *       a new entry if it needs a new lease id.
 *   <li>{@link #release} stops the renewals permanently. A reply that arrives later does not restart them.
 * </ol>
 *
 * @param <V> the type of the value
 */
public final class LeasedEntry<V> {

    /*
     * Threads. One thread at a time creates writes, reports their results and releases the entry, usually in the
     * recipe's mailbox. Losses always arrive in that mailbox, and release() may overlap with their handling. Any thread
     * may call the other methods. The entry never blocks and never switches threads.
     */

    /**
     * The collaborators that the entries of one topic share.
     *
     * @param mailbox runs the recipe's tasks one at a time
     */
    public record Context<V>(SyncMap<V> map, LeaseKeeper keeper, Executor mailbox) {

        /** Creates an entry with a fixed key and a new lease id. Does not access the store. */
        public LeasedEntry<V> entry(String key, Duration ttl, Consumer<LossReason> onLost) {
            return new LeasedEntry<>(this, key, false, keeper.epochMillis(), ttl, onLost);
        }

        /** Creates an entry whose {@linkplain LeaseIds lease id} contains the given time instead of the present one. */
        public LeasedEntry<V> entry(String key, Instant since, Duration ttl, Consumer<LossReason> onLost) {
            return new LeasedEntry<>(this, key, false, since.toEpochMilli(), ttl, onLost);
        }

        /** Creates an entry whose key the store assigns; see {@link CommitBuilder#putSequential}. */
        public LeasedEntry<V> sequentialEntry(String prefix, Duration ttl, Consumer<LossReason> onLost) {
            return new LeasedEntry<>(this, prefix, true, keeper.epochMillis(), ttl, onLost);
        }
    }

    private final Context<V> context;
    private final String leaseId;
    private final Duration ttl;
    private final Consumer<LossReason> onLost;

    private volatile String key;
    private volatile Version version = Version.ABSENT;
    private volatile @Nullable KeptLease lease;

    private boolean keyIsPrefix;
    private boolean released;
    private @Nullable Write<V> pendingWrite;

    /** The put that started the current lease. The loss of an earlier lease is obsolete. */
    private @Nullable Write<V> appliedPut;

    private LeasedEntry(
            Context<V> context,
            String key,
            boolean keyIsPrefix,
            long sinceMillis,
            Duration ttl,
            Consumer<LossReason> onLost) {
        this.context = context;
        this.leaseId = LeaseIds.create(sinceMillis);
        this.key = key;
        this.keyIsPrefix = keyIsPrefix;
        this.ttl = ttl;
        this.onLost = onLost;
    }

    /** Returns the key. A sequential entry returns its prefix until its first write is applied. */
    public String key() {
        return key;
    }

    /** Returns the version of the last applied put, or {@link Version#ABSENT} if there was none. */
    public Version version() {
        return version;
    }

    public String leaseId() {
        return leaseId;
    }

    public Duration ttl() {
        return ttl;
    }

    /** Returns whether this process holds the lease, judged by its monotonic clock. Does not access the store. */
    public boolean isValid() {
        KeptLease current = lease;
        // A concurrent put may have replaced the lease between the read and the check.
        return current != null && (current.isValid() || (current != lease && isValid()));
    }

    /** Returns how long the entry stays valid without a renewal, or zero if it is not valid. */
    public Duration remaining() {
        KeptLease current = lease;
        Duration remaining = current == null ? Duration.ZERO : current.remaining();
        return current == lease ? remaining : remaining();
    }

    /**
     * Returns a write that stores the value and restarts the lease.
     *
     * @throws IllegalStateException if the previous write has no result yet
     */
    public Write<V> put(V value) {
        return newWrite(value);
    }

    /**
     * Stops the renewals and returns a write that deletes the key. If another process can write the same key, the
     * commit must also check the {@link #version}.
     *
     * @throws IllegalStateException if the previous write has no result yet
     */
    public Write<V> delete() {
        Write<V> write = newWrite(null);
        appliedPut = null;
        stopRenewing(lease);
        return write;
    }

    /**
     * Stops the renewals permanently. The store keeps the entry until it is deleted or expires.
     *
     * @return whether the entry was valid. If the lease was lost first, the recipe is still notified of that loss
     */
    public boolean release() {
        released = true;
        return stopRenewing(lease);
    }

    /** Stops the renewals and notifies the recipe of a loss. Does nothing if the lease has already ended. */
    public void lose(LossReason reason) {
        KeptLease current = lease;
        if (current != null) {
            current.lose(reason);
        }
    }

    /**
     * Renews the lease ahead of its schedule.
     *
     * @param replyExecutor processes the reply; {@code null} for the threads of the service
     * @return a future that completes with whether the entry is valid, or fails if the store does not reply
     */
    public CompletableFuture<Boolean> renewNow(@Nullable Executor replyExecutor) {
        KeptLease current = lease;
        return current == null
                ? CompletableFuture.completedFuture(false)
                : context.keeper().renew(current, replyExecutor);
    }

    private Write<V> newWrite(@Nullable V value) {
        if (pendingWrite != null) {
            throw new IllegalStateException("the previous write of entry '" + key + "' has no result yet");
        }
        pendingWrite = new Write<>(this, value);
        return pendingWrite;
    }

    private boolean onPutApplied(Write<V> put, Written<V> result, long sentNanos) {
        key = result.key();
        keyIsPrefix = false;
        version = result.versioned().version();
        if (released) {
            return false;
        }
        appliedPut = put;
        KeptLease previous = lease;
        Lease stored = new Lease(context.map().topic().name(), key, leaseId);
        lease = context.keeper().keep(context.map(), stored, ttl, sentNanos, reason -> notifyLoss(put, reason));
        stopRenewing(previous);
        return true;
    }

    private void notifyLoss(Write<V> put, LossReason reason) {
        context.mailbox().execute(() -> {
            if (put == appliedPut) {
                onLost.accept(reason);
            }
        });
    }

    private static boolean stopRenewing(@Nullable KeptLease lease) {
        return lease != null && lease.release();
    }

    /** One mutation of an entry. The committer reports its result with either {@link #applied} or {@link #failed}. */
    public static final class Write<V> {

        private final LeasedEntry<V> entry;

        /** The value to put, or {@code null} for a delete. */
        private final @Nullable V value;

        private Write(LeasedEntry<V> entry, @Nullable V value) {
            this.entry = entry;
            this.value = value;
        }

        public LeasedEntry<V> entry() {
            return entry;
        }

        /** Adds exactly one mutation to the commit. After a conflict, the write may be added to another commit. */
        public void addTo(CommitBuilder<V> commit) {
            if (value == null) {
                commit.delete(entry.key);
            } else if (entry.keyIsPrefix) {
                commit.putSequential(entry.key, value, LeaseOptions.lease(entry.leaseId, entry.ttl));
            } else {
                commit.put(entry.key, value, LeaseOptions.lease(entry.leaseId, entry.ttl));
            }
        }

        /**
         * Reports that the store has applied the write. A released entry only records its key and version, so that the
         * recipe can delete it.
         *
         * @param sentNanos the monotonic time before the commit was sent. The lease counts from this time
         * @return whether this call started the renewals
         */
        public boolean applied(Written<V> result, long sentNanos) {
            return finish() && value != null && entry.onPutApplied(this, result, sentNanos);
        }

        /** Reports that the write was not applied, or that its outcome is unknown. A running lease is not affected. */
        public void failed() {
            finish();
        }

        private boolean finish() {
            if (entry.pendingWrite != this) {
                return false;
            }
            entry.pendingWrite = null;
            return true;
        }
    }
}
