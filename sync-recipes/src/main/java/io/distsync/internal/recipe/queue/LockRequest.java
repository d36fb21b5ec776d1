package io.distsync.internal.recipe.queue;

import io.distsync.MapPage;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Timers;
import io.distsync.lease.LossReason;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for a lock or for permits. A lock is a queue of leased entries in one topic, and works in these steps:
 *
 * <ol>
 *   <li>The request appends a {@link QueueEntry}. The store gives it a key above all earlier ones, and the same commit reads the end of the queue.
 *   <li>If no earlier entry conflicts with it ({@link QueueRule}), the request has acquired. The version of its entry is the fencing token.
 *   <li>Otherwise, a {@link Waiter} watches the nearest conflicting entry, reads the queue when that entry is gone, and continues at step 2. If its
 *       own entry loses its lease first, the request starts again at step 1. If the wait ends, the request deletes its entry.
 *   <li>A {@link Hold} renews the lease until the holder releases, which deletes the entry. The entry of a crashed holder expires.
 * </ol>
 *
 * <p>A semaphore differs only in the rule: the permits of the entry and of all earlier ones must fit into the capacity.
 */
public final class LockRequest {

    /*
     * Threads. A direct mailbox guards the state, so each event runs on the thread that brings it: a caller, a thread of the
     * service or the scheduler. The futures complete in the mailbox and must not be exposed to application code.
     */

    private static final Logger log = LoggerFactory.getLogger(LockRequest.class);

    /** Lets the commit time out first, because its exception states more exactly whether the join was sent. */
    private static final Duration JOIN_GRACE = Duration.ofMillis(90);

    private enum State {
        NEW,
        JOINING,
        WAITING,
        GRANTED,
        ABANDONED
    }

    private final LocalQueue queue;
    private final Contender contender;
    private final HoldOptions options;
    private final Deadlines deadlines;
    private final Function<LockRequest, Waiter> waiterFactory;
    private final Mailbox mailbox = Mailbox.direct(this::onError);
    private final Timers timers;
    private final CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private State state = State.NEW;
    private @Nullable Executor caller;
    private @Nullable QueueEntry entry;
    private @Nullable Waiter waiter;
    private volatile @Nullable Hold hold;
    private boolean grantRecorded;

    /** The number of entries that still need store access. A lost entry overlaps with its replacement. */
    private int openEntries;

    LockRequest(
            LocalQueue queue,
            Contender contender,
            HoldOptions options,
            Deadlines deadlines,
            Function<LockRequest, Waiter> waiterFactory) {
        this.queue = queue;
        this.contender = contender;
        this.options = options;
        this.deadlines = deadlines;
        this.waiterFactory = waiterFactory;
        this.timers = new Timers(mailbox, queue.runtime().scheduler());
    }

    // --- called by any thread ---------------------------------------------------------------------------------------

    /**
     * Joins the queue.
     *
     * @param caller the blocked thread that processes the replies, or {@code null} for the threads of the service
     */
    void start(@Nullable Executor caller) {
        post(() -> {
            if (state == State.NEW) {
                this.caller = caller;
                join();
            }
        });
    }

    /** Leaves the queue without completing the result. Does nothing if the request already has a result. */
    void cancel() {
        post(() -> {
            if (isPending()) {
                abandon();
            }
        });
    }

    /**
     * Fails the request because the recipe is closing. A hold stays valid.
     *
     * @return a future that completes when the request is finished or turns out to be in use
     */
    CompletableFuture<Void> close() {
        CompletableFuture<Boolean> inUse = new CompletableFuture<>();
        post(() -> {
            if (isPending()) {
                result.completeExceptionally(
                        abandon()
                                ? new ServiceClosedException("closed; " + this + " was not acquired")
                                : outcomeUnknown("closed before the store replied"));
            }
            Hold current = hold;
            inUse.complete(current != null && !current.ended().isDone());
        });
        return inUse.thenCompose(held -> held ? CompletableFuture.<Void>completedFuture(null) : finished);
    }

    /** Records the time of the grant if the request had to wait for it. */
    void onLongHold() {
        post(() -> {
            if (hold != null && GrantRecord.hasWaited(this, hold)) {
                recordGrant();
            }
        });
    }

    /** Checks whether the store still has the entry, because the queue was changed from outside. */
    void onNotice() {
        post(() -> {
            if (state == State.WAITING || state == State.GRANTED) {
                var unused = entry().leased().renewNow(null).thenRun(() -> post(this::recordGrant));
            }
        });
    }

    private void recordGrant() {
        Hold current = hold;
        if (current != null && current.isValid() && !grantRecorded) {
            grantRecorded = true;
            GrantRecord.write(this, current);
        }
    }

    void post(Runnable task) {
        mailbox.post(task);
    }

    /** Returns a future of the hold. It is empty if the wait time ended first. */
    CompletableFuture<Optional<Hold>> result() {
        return result;
    }

    /** Returns a future that completes when the request has nothing more to send to the store. */
    public CompletableFuture<Void> finished() {
        return finished;
    }

    @Nullable
    Hold hold() {
        return hold;
    }

    public Contender contender() {
        return contender;
    }

    LocalQueue queue() {
        return queue;
    }

    Duration lease() {
        return options.lease();
    }

    Deadlines deadlines() {
        return deadlines;
    }

    // --- called by the entry, in the mailbox ------------------------------------------------------------------------

    void onJoined(QueueEntry joined, MapPage<Contender> tail) {
        if (joined != entry || state != State.JOINING) {
            joined.withdraw(null);
            return;
        }
        state = State.WAITING;
        timers.cancelAll();
        Objects.requireNonNull(waiter).onJoined(tail);
    }

    void onLost(QueueEntry lost, LossReason reason) {
        Hold current = hold;
        if (current != null) {
            current.notifyLost(reason);
        }
        lost.withdraw(null);
        if (isPending()) {
            log.debug("Lost the queue entry for {} ({}); joining again", this, reason);
            stopWaiting();
            join();
        }
    }

    void onEntryRemoved() {
        if (--openEntries == 0) {
            finished.complete(null);
        }
    }

    // --- called by the waiter, in the mailbox -----------------------------------------------------------------------

    /** Grants the request if its lease is still valid. Otherwise {@link #onLost} follows, and the request joins again. */
    void acquire() {
        if (entry().leased().isValid()) {
            boolean inherits = Objects.requireNonNull(waiter).isExclusive();
            GrantScopes.Grant reads =
                    inherits ? entry().sharedGrant() : queue.runtime().newGrant();
            Hold granted = Hold.start(queue, entry(), reads, inherits, options.maximumHold());
            stopWaiting();
            state = State.GRANTED;
            hold = granted;
            result.complete(Optional.of(granted));
        }
    }

    void endAsBusy() {
        abandon();
        result.complete(Optional.empty());
    }

    void fail(Throwable failure) {
        if (isPending()) {
            abandon();
            result.completeExceptionally(failure);
        }
    }

    /** Runs the task in the mailbox after the delay, unless the current waiter has stopped by then. */
    void schedule(Duration delay, Runnable task) {
        var unused = timers.schedule(delay, task);
    }

    QueueEntry entry() {
        return Objects.requireNonNull(entry);
    }

    @Nullable
    Executor caller() {
        return caller;
    }

    // --- transitions ------------------------------------------------------------------------------------------------

    private void join() {
        waiter = waiterFactory.apply(this);
        entry = new QueueEntry(this);
        state = State.JOINING;
        openEntries++;
        entry.join(waiter.selectionOfJoin(), caller);
        schedule(JOIN_GRACE.plusNanos(deadlines.replyNanosLeft(queue.now())), this::onJoinTimeout);
    }

    private void onJoinTimeout() {
        String cause = "the store did not reply within " + Text.of(deadlines.replyTimeout());
        result.completeExceptionally(
                abandon()
                        ? NotAppliedException.transientFailure(cause + "; " + this + " was not requested", null)
                        : outcomeUnknown(cause));
    }

    /**
     * Ends a pending request and removes its entry.
     *
     * @return {@code false} if the join was sent and has no reply yet. The entry is then withdrawn after the reply
     */
    private boolean abandon() {
        State previous = state;
        state = State.ABANDONED;
        stopWaiting();
        if (previous == State.JOINING) {
            return entry().cancelJoin();
        }
        if (previous == State.WAITING) {
            entry().withdraw(null);
        } else {
            post(() -> finished.complete(null)); // after the result, as for a request with an entry
        }
        return true;
    }

    private void stopWaiting() {
        timers.cancelAll();
        if (waiter != null) {
            waiter.stop();
            waiter = null;
        }
    }

    private boolean isPending() {
        return state != State.GRANTED && state != State.ABANDONED;
    }

    /** Passes an exception from a mailbox task to the caller. A read throws, for example, if the service is closed. */
    private void onError(Throwable failure) {
        if (isPending()) {
            post(() -> fail(failure));
        } else {
            queue.logUnexpected(failure);
        }
    }

    private OutcomeUnknownException outcomeUnknown(String cause) {
        return new OutcomeUnknownException(
                cause + "; " + this + " was not acquired, but may appear busy until the lease expires");
    }

    @Override
    public String toString() {
        return queue.toString();
    }
}
