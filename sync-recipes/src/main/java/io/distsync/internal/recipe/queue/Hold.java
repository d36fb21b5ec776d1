package io.distsync.internal.recipe.queue;

import io.distsync.internal.context.GrantScopes;
import io.distsync.lease.FencingToken;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A granted request. The hold ends when no {@link HoldHandle} and no transaction has it, its lease is lost or its maximum hold elapses. */
final class Hold {

    /*
     * Threads. Any thread may call. A release bypasses the mailbox of the request, so that it never waits for the thread that
     * granted the hold. The lease decides atomically between a release and a loss. The monitor guards the counts, the
     * timer and the use.
     */

    private final LocalQueue queue;
    private final QueueEntry entry;
    private final GrantScopes.Grant reads;
    private final Instant since;
    private final long sinceNanos;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<LossReason> lost = new CompletableFuture<>();
    private final AtomicBoolean lossReported = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final boolean exclusive;
    private int openHandles = 1;
    private int transactions;

    /** Completes when the handles of the latest acquisition are released. */
    private CompletableFuture<Void> use = new CompletableFuture<>();

    private Scheduler.@Nullable Cancellable maximumHoldTimer;

    /** The thread that acquired with a blocking call. */
    private volatile @Nullable Thread acquirer;

    private volatile boolean isAsynchronous;

    private Hold(LocalQueue queue, QueueEntry entry, GrantScopes.Grant reads, boolean exclusive) {
        this.exclusive = exclusive;
        this.queue = queue;
        this.entry = entry;
        this.reads = reads;
        this.since = queue.runtime().time().instant();
        this.sinceNanos = queue.now();
    }

    static Hold start(
            LocalQueue queue,
            QueueEntry entry,
            GrantScopes.Grant reads,
            boolean exclusive,
            @Nullable Duration maximumHold) {
        Hold hold = new Hold(queue, entry, reads, exclusive);
        if (maximumHold != null) {
            hold.limit(maximumHold);
        }
        return hold;
    }

    LocalQueue queue() {
        return queue;
    }

    FencingToken token() {
        return FencingToken.of(entry.leased().version());
    }

    boolean isValid() {
        return entry.leased().isValid();
    }

    Duration remaining() {
        return entry.leased().remaining();
    }

    Instant since() {
        return since;
    }

    Duration age() {
        return Duration.ofNanos(queue.now() - sinceNanos);
    }

    CompletableFuture<Void> ended() {
        return ended;
    }

    boolean isExclusive() {
        return exclusive;
    }

    /** The thread stays a holder after a loss, so that it does not fall back to an outdated copy when it repeats a failed read. */
    void bindToCaller() {
        if (acquirer != Thread.currentThread()) {
            acquirer = Thread.currentThread();
            var unused = closed.thenRun(reads.enterAsSuccessor(entry.leased().ttl(), this::isValid)::close);
        }
    }

    /** Records that callbacks use the hold, although it is bound to a thread. */
    void markAsynchronous() {
        isAsynchronous = true;
    }

    /** Makes the calling thread a holder until it closes the result. */
    GrantScopes.Section enterCallback() {
        return queue.runtime().newGrant().enter(entry.leased().ttl(), this::isValid);
    }

    boolean isHeldBy(Thread thread) {
        return acquirer == thread && !ended.isDone();
    }

    /** Counts another handle. Returns {@code false} if the hold has ended. */
    synchronized boolean retain() {
        if (openHandles == 0) {
            return false;
        }
        openHandles++;
        return true;
    }

    /** Counts a transaction that keeps the hold. Returns {@code false} if no handle is open. */
    synchronized boolean keep() {
        if (openHandles == 0) {
            return false;
        }
        transactions++;
        return true;
    }

    /** Returns a future that completes when no handle is open, or the hold has ended. */
    synchronized CompletableFuture<Void> whenUnused() {
        return use;
    }

    /** Counts the handle of a further acquisition. Returns {@code false} if the hold has ended. */
    synchronized boolean resume(@Nullable Duration maximumHold) {
        if (transactions == 0 || ended.isDone()) {
            return false;
        }
        use = openHandles++ == 0 ? new CompletableFuture<>() : use;
        return maximumHold == null || limit(maximumHold);
    }

    /** Replaces the maximum hold, counted from this call. Returns {@code false} if the hold has ended. */
    synchronized boolean limit(Duration maximumHold) {
        if (openHandles == 0 || ended.isDone()) {
            return false;
        }
        cancelTimer();
        maximumHoldTimer =
                queue.runtime().scheduler().schedule(() -> entry.leased().lose(LossReason.MAXIMUM_HOLD), maximumHold);
        return true;
    }

    /**
     * Releases one handle. The last handle ends the maximum hold, and also the hold unless a transaction keeps it.
     *
     * @param caller the blocked thread that processes the reply, or {@code null} for the threads of the service
     */
    CompletableFuture<Release> release(@Nullable Executor caller) {
        boolean isLast;
        synchronized (this) {
            if (--openHandles == 0) {
                cancelTimer();
                use.complete(null);
            }
            isLast = openHandles + transactions == 0;
        }
        return endIf(isLast, caller);
    }

    /** Releases the hold for a transaction that has kept it. */
    CompletableFuture<Release> releaseKept() {
        boolean isLast;
        synchronized (this) {
            isLast = openHandles + --transactions == 0;
        }
        return endIf(isLast, null);
    }

    private CompletableFuture<Release> endIf(boolean isLast, @Nullable Executor caller) {
        if (!isLast) {
            return CompletableFuture.completedFuture(isValid() ? Release.RELEASED : Release.ALREADY_LOST);
        }
        closed.complete(null);
        if (!entry.leased().release()) {
            return CompletableFuture.completedFuture(Release.ALREADY_LOST);
        }
        end();
        CompletableFuture<Void> invalidations = queue.runtime().holders().whenInvalidationsSent();
        return invalidations.isDone()
                ? entry.handOffAndWithdraw(caller)
                : invalidations.thenCompose(sent -> entry.handOffAndWithdraw(null));
    }

    void onLost(Consumer<LossReason> callback) {
        var unused = lost.thenAccept(reason -> queue.runtime().callbacks().execute(() -> callback.accept(reason)));
    }

    /** Returns {@code true} only for the first call. */
    boolean claimLossReport() {
        return !lossReported.getAndSet(true);
    }

    void notifyLost(LossReason reason) {
        lost.complete(reason);
        if (acquirer != null) { // The acquirer may never release a lost grant.
            queue.runtime()
                    .scheduler()
                    .schedule(() -> closed.complete(null), entry.leased().ttl());
        }
        end();
    }

    private void end() {
        synchronized (this) {
            cancelTimer();
            use.complete(null);
        }
        if (acquirer == null || isAsynchronous) {
            reads.renew(); // The successor of an asynchronous holder inherits no check.
        }
        ended.complete(null);
    }

    private void cancelTimer() {
        if (maximumHoldTimer != null) {
            maximumHoldTimer.cancel();
            maximumHoldTimer = null;
        }
    }
}
